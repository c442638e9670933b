// Browser functions that the wasm program calls through web/src/browser.rs: files, the clipboard, pictures, the focus,
// and the connection to a node of a real cluster.

window.browser = (() => {
  const save = (name, blob) => {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(blob);
    link.download = name;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
  };

  // Maximum size of a file that is read. Scenarios and most recordings are smaller.
  const FILE_BYTES_MAX = 256 << 20;

  let opened = { name: "", text: "" };

  const open = async (file) => {
    if (!file) return;
    const text = file.size > FILE_BYTES_MAX ? `${file.size} bytes are too many` : await file.text();
    opened = { name: file.name, text };
    dispatchEvent(new Event("mini-raft-file"));
  };

  addEventListener("change", ({ target }) => {
    if (!target.matches?.("[data-opens]")) return;
    open(target.files[0]);
    // So that the same file can be opened again.
    target.value = "";
  });
  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", (event) => {
    if (event.dataTransfer.files.length === 0) return;
    event.preventDefault();
    open(event.dataTransfer.files[0]);
  });

  // The properties that a saved drawing needs from the style sheet. Each element of the drawing gets them as inline
  // styles.
  const STYLES = [
    "fill", "fill-opacity", "stroke", "stroke-width", "stroke-dasharray", "stroke-dashoffset", "stroke-linecap",
    "stroke-linejoin", "stroke-opacity", "opacity", "font-family", "font-size", "font-weight", "text-anchor",
    "dominant-baseline", "visibility", "display", "paint-order", "transform", "transform-origin", "transform-box",
  ];

  const drawing = async (selector) => {
    // The diagram exists only while its tab is open.
    const tab = document.querySelector("[role=tab][aria-selected=true]");
    if (!document.querySelector(selector)) document.querySelector("#tab-diagram").click();
    // After the tab opens, the diagram is drawn, measured, and drawn again.
    for (let frames = 0; frames < 5; frames++) await new Promise(requestAnimationFrame);
    const original = document.querySelector(selector);
    const copy = original.cloneNode(true);
    const parts = [...original.querySelectorAll("*")];
    [...copy.querySelectorAll("*")].forEach((part, place) => {
      const style = getComputedStyle(parts[place]);
      const kept = STYLES.filter((name) => style.getPropertyValue(name));
      // The page's Content-Security-Policy blocks a `style` attribute, but not this.
      for (const name of kept) part.style.setProperty(name, style.getPropertyValue(name));
    });
    const { width, height } = original.getBoundingClientRect();
    tab.click();
    const paper = document.createElementNS("http://www.w3.org/2000/svg", "rect");
    paper.setAttribute("width", "100%");
    paper.setAttribute("height", "100%");
    paper.setAttribute("fill", getComputedStyle(document.body).backgroundColor);
    copy.prepend(paper);
    copy.setAttribute("xmlns", "http://www.w3.org/2000/svg");
    copy.setAttribute("width", width);
    copy.setAttribute("height", height);
    return { text: new XMLSerializer().serializeToString(copy), width, height };
  };

  // Calls `then` when the page shows the current changes. The program applies them in the next frame, so this waits for
  // two.
  const onceDrawn = (then) => requestAnimationFrame(() => requestAnimationFrame(then));

  // The lowest position for the tabs above an opened panel on a phone, as a fraction of the height of the screen.
  const PANEL_TOP = 0.45;

  // Focuses the first matching element. `isRescue` says that this only replaces a focused element that has disappeared,
  // so the page must not scroll. The stage gets the focus only in this way.
  const focus = (selector, isRescue = selector === ".stage-svg") => {
    const found = document.querySelector(selector);
    // Unfold the section that contains the element.
    found?.closest("details")?.setAttribute("open", "");
    found?.focus({ preventScroll: isRescue });
  };

  // Marks controls that got the focus by a click. On these, the space bar plays and pauses the run, as everywhere else.
  // It presses only controls that got the focus by keyboard.
  const CONTROLS = "button, a, summary, select, input, [role=tab]";
  let means = "";
  addEventListener(
    "pointerdown",
    ({ target }) => {
      means = "pointer";
      target.closest?.(CONTROLS)?.toggleAttribute("data-pointed", true);
    },
    true,
  );
  // Delayed, because a click on a label focuses its field only after all listeners have run.
  addEventListener("click", () => setTimeout(() => (means = "")), true);
  addEventListener("keydown", () => (means = "keyboard"), true);
  addEventListener("blur", () => (means = ""));
  addEventListener("focusin", ({ target }) => means && target.toggleAttribute("data-pointed", means === "pointer"));

  // Closes an open popover when the focus moves out of it, because it could cover the newly focused element.
  addEventListener("focusin", ({ target }) => {
    const list = document.querySelector("[popover]:popover-open");
    const opens = list && target.matches?.(`[popovertarget="${list.id}"]`);
    if (list && !opens && !list.contains(target)) list.hidePopover();
  });

  // Scrolls to a tab. On a phone, panels begin near the lower edge of the screen, so this also scrolls its panel into
  // view.
  const reveal = (tab) => {
    tab.scrollIntoView({ block: "nearest", inline: "center" });
    const below = tab.getBoundingClientRect().top - document.documentElement.clientHeight * PANEL_TOP;
    if (below > 0) scrollBy({ top: below });
  };

  // Finds out whether a node of a real cluster serves the page: the headers of its responses name the node. Without a
  // network, only a node on this machine can respond.
  const isOnThisMachine = /^(localhost|.+\.localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);
  let node = "";
  let chaos = false;
  const askWhoServes = async (cache = "default") => {
    if (!navigator.onLine && !isOnThisMachine) return;
    const { headers, status } = await fetch("./", { method: "HEAD", cache });
    // On a weak network, the service worker answers from its cache. The page starts with that, and asks again.
    if (status === 203 && cache === "default") askWhoServes("no-store").catch(() => {});
    node = headers.get("served-by") ?? "";
    chaos = headers.has("raft-chaos");
    if (node) dispatchEvent(new Event("mini-raft-node"));
  };
  // Maximum time for which the page waits for this response before it starts.
  const KNOWN_MS_MAX = 3_000;
  const known = Promise.race([
    askWhoServes().catch(() => {}),
    new Promise((late) => setTimeout(late, KNOWN_MS_MAX)),
  ]);

  // Delay before the page opens the cluster's event stream again after an error. The browser's own retries would end
  // after a response that is not an event stream.
  const RETRY_MS = 500;
  // Maximum number of messages that a hidden page receives before it closes the stream. It would have to store them,
  // because it processes them only when it draws.
  const UNSEEN_MAX = 1_000;
  let unseen = 0;
  let feed;
  let place = "";
  let heard = "";
  // Maximum delay of the page behind the cluster. A later page skips what it has missed, and continues with the
  // present.
  const LATE_MS_MAX = 3_000;
  let began = 0;
  let leastLate = Infinity;
  const isLate = (lines) => {
    began = Number(/"began_ms":(\d+)/.exec(lines.slice(0, 2_000))?.[1] ?? began);
    const told = /"t_us":(\d+),"ev":"now"\}$/.exec(lines.slice(-60));
    if (!told) return false;
    // The clocks of the node and the browser may differ, so the delay is relative to the shortest one so far.
    const late = Date.now() - began - told[1] / 1_000;
    leastLate = Math.min(leastLate, late);
    return late > leastLate + LATE_MS_MAX;
  };
  const tell = (lines) => {
    heard = lines;
    dispatchEvent(new Event("mini-raft-heard"));
  };
  // Whether the node requires a token from this browser. After a successful sign-in, the browser has a cookie instead.
  let locked = false;
  const lock = (now) => {
    if (locked === now) return;
    locked = now;
    dispatchEvent(new Event("mini-raft-lock"));
  };
  const isRefused = async () => {
    try {
      return (await fetch("v1/status", { method: "HEAD" })).status === 401;
    } catch {
      return false;
    }
  };
  const listen = () => {
    feed = new EventSource(`v1/cluster/events?from=${encodeURIComponent(place)}`);
    feed.onmessage = ({ data, lastEventId }) => {
      if (isLate(data)) {
        feed.close();
        place = "";
        leastLate = Infinity;
        return listen();
      }
      place = lastEventId;
      lock(false);
      tell(data);
      unseen = document.hidden ? unseen + 1 : 0;
      if (unseen > UNSEEN_MAX) feed.close();
    };
    feed.onerror = async ({ target }) => {
      // The browser does not reveal the status of a refused stream, so this sends another request.
      const wasAnswered = target.readyState === EventSource.CLOSED;
      target.close();
      tell("");
      const refused = wasAnswered && (await isRefused());
      // During this request, the page may have closed the stream, or opened a new one.
      if (feed !== target) return;
      if (refused) return lock(true);
      feed = { close: clearTimeout.bind(null, setTimeout(listen, RETRY_MS)) };
    };
  };

  document.addEventListener("visibilitychange", () => {
    if (!document.hidden && feed?.readyState === EventSource.CLOSED) listen();
  });

  let answer = "";
  // Sends a compare-and-set, and returns the response that decides it. Nodes compare ETags, not values, so this first
  // reads the value and its ETag.
  const compareAndSet = async (path, options, expected) => {
    // As in a simulation, no expected value means that there must be no such key.
    if (expected === "") return fetch(path, { ...options, headers: { "if-none-match": "*" } });
    for (let tries = 1; ; tries++) {
      const before = await fetch(path);
      // Nothing was compared, for example because the cluster has no majority.
      if (!before.ok && before.status !== 404) return before;
      if (!before.ok || (await before.text()) !== expected) return new Response(null, { status: 412 });
      const response = await fetch(path, { ...options, headers: { "if-match": before.headers.get("etag") } });
      // Otherwise another client has written since, perhaps the same value. Behind a proxy that changes ETags, no try
      // succeeds.
      if (response.status !== 412 || tries === 10) return response;
    }
  };

  return {
    node: () => node,
    chaos: () => chaos,
    // If the page cannot start, this does not call `then`, and start.js shows the reason.
    onceKnown: (then) => window.cannotStart || known.then(then),
    answer: () => answer,
    ask: async (number, method, path, body, expected) => {
      const told = [number, 0, "", 0, 0, ""];
      const began = performance.now();
      try {
        const headers = method === "POST" ? { "content-type": "application/json" } : {};
        const options = { method, headers, redirect: "manual", ...(body && { body }) };
        const response = await (expected === undefined ? fetch(path, options) : compareAndSet(path, options, expected));
        if (response.status === 401) lock(true);
        const [by, index] = ["served-by", "raft-index"].map((name) => response.headers.get(name) ?? "");
        const text = await response.text();
        told.splice(1, 5, response.status, by, index, Math.round((performance.now() - began) * 1_000), text);
      } catch {
        // There was no response, perhaps because this request has crashed the node.
      }
      answer = told.join("\n");
      dispatchEvent(new Event("mini-raft-answer"));
    },
    watch: (on) => {
      feed?.close();
      feed = undefined;
      place = "";
      if (on) listen();
    },
    heard: () => heard,

    locked: () => locked,
    signIn: async (form) => {
      const [field, says] = [form.querySelector("input"), form.querySelector("[role=alert]")];
      says.textContent = "";
      const token = field.value.trim();
      let trouble = "The node does not accept this token. Copy the whole text of the file.";
      try {
        // A token has only these characters. With some others, `fetch` would fail as if the node did not respond.
        if (/^[!-~]+$/.test(token)) {
          const headers = { authorization: `Bearer ${token}` };
          const response = await fetch("v1/session", { method: "POST", headers });
          if (response.ok) {
            lock(false);
            if (feed) {
              feed.close();
              listen();
            }
            return;
          }
          if (response.status !== 401) trouble = (await response.json()).detail;
        }
      } catch {
        trouble = "The node does not answer. Try again in a moment.";
      }
      says.textContent = trouble;
      field.setAttribute("aria-invalid", "true");
      field.select();
    },

    download: (name, kind, text) => save(name, new Blob([text], { type: kind })),

    copy: async (field, status) => {
      const copySelected = () => {
        field.select();
        return document.execCommand("copy");
      };
      // Over plain HTTP, browsers provide no `navigator.clipboard`, but can copy selected text.
      const isCopied = navigator.clipboard
        ? await navigator.clipboard.writeText(field.value).then(() => true, copySelected)
        : copySelected();
      status.textContent = isCopied ? "Copied." : "Press Ctrl+C (⌘C) to copy it.";
    },

    picture: async (name, selector, kind) => {
      const { text, width, height } = await drawing(selector);
      const svg = new Blob([text], { type: "image/svg+xml" });
      if (kind === "svg") return save(`${name}.svg`, svg);
      const image = new Image();
      image.src = URL.createObjectURL(svg);
      await image.decode();
      const canvas = document.createElement("canvas");
      // Twice the resolution of the screen, for print.
      [canvas.width, canvas.height] = [width * 2, height * 2];
      canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
      URL.revokeObjectURL(image.src);
      canvas.toBlob((blob) => save(`${name}.png`, blob));
    },

    openedName: () => opened.name,
    openedText: () => opened.text,

    focus,
    reveal,

    focusOnceDrawn: (selector) => onceDrawn(() => focus(selector)),
    catchFocus: (selector) => {
      const hasIt = () => document.activeElement !== document.body;
      // Some browsers do not focus a clicked button. Then no focus is lost.
      if (hasIt()) onceDrawn(() => hasIt() || focus(selector, true));
    },

    // Delayed, because a new menu cannot get the focus before it is part of the page.
    focusBeside: (menu, step) =>
      queueMicrotask(() => {
        const items = [...menu.querySelectorAll("button:not(:disabled)")];
        const here = items.indexOf(document.activeElement);
        items[here < 0 ? 0 : (here + step + items.length) % items.length]?.focus();
      }),

    showLink: (fragment) => {
      // Other links stay in the address when a lesson ends.
      if (!fragment && !/^#(lesson|questions|practice|own)=/.test(location.hash)) return;
      // After a reload, the page is embedded or on a projector as before.
      const view = location.hash.slice(1).split("&").filter((part) => /^(projector$|embed(=|$))/.test(part));
      const parts = [...(fragment ? [fragment.slice(1)] : []), ...view].join("&");
      history.replaceState(null, "", parts ? `#${parts}` : location.pathname + location.search);
    },

    embed: (panels) => {
      if (panels) document.documentElement.dataset.embed = panels;
      else delete document.documentElement.dataset.embed;
    },
  };
})();
