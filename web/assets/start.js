// Downloads and starts the wasm program, shows the progress, and says why if the page cannot start or has crashed. The
// script is separate from the wasm, because the wasm may be what fails. It uses only syntax that old browsers
// understand. web/builder/src/program.rs puts it into the head of the page.

(function () {
  var started = false;
  var complaint = "";
  /** The title and the advice of the message, if there is one. */
  var problem = obstacle();
  /** The part of the program that has arrived, from 0 to 1. */
  var progress = 0;

  if (!problem) {
    window.program = download(document.currentScript.dataset);
    window.firstRequest = askWhoServes();
  }
  anticipateLook();

  /** Returns why the page cannot start, as a title and advice. Returns nothing if it can. */
  function obstacle() {
    if (location.protocol === "file:") {
      return [
        "The page was opened as a file.",
        "Browsers run it only from a web server. Start one in its folder, for example with “python3 -m http.server”, and open the address that it names.",
      ];
    }
    // Of all features that the page needs, browsers got these two last.
    if (!window.CSS || !CSS.supports("color", "light-dark(red, red)") || !("popover" in HTMLElement.prototype)) {
      return [
        "This browser is too old for the page.",
        "It needs Chrome or Edge 123, Firefox 125, or Safari 17.5 (iOS 17.5), or a later version.",
      ];
    }
    if (typeof WebAssembly !== "object") {
      return ["This browser does not run the page.", "The page is a WebAssembly program: allow WebAssembly, and load the page again."];
    }
  }

  /**
   * Begins the download. `start` takes wasm-bindgen's function, which compiles the program while it arrives. `running`
   * resolves when the program runs, with a copy of the response for web/offline/register.js.
   */
  function download(file) {
    var copy, onRunning;
    var response = fetch(file.program).then(function (response) {
      if (!response.ok) throw new Error(file.program + ": " + response.status);
      copy = response.clone();
      count(response.clone().body.getReader(), Number(file.bytes));
      return response;
    });
    return {
      url: new URL(file.program, location.href).href,
      running: new Promise(function (resolve) {
        onRunning = resolve;
      }),
      start: function (init) {
        init({ module_or_path: response }).then(function (wasm) {
          started = true;
          onRunning(copy);
          dispatchEvent(new CustomEvent("TrunkApplicationStarted", { detail: { wasm: wasm } }));
        });
      },
    };
  }

  /** The reader gets the bytes after decompression, so they add up to the size of the file. */
  function count(reader, bytes) {
    reader.read().then(function (chunk) {
      if (chunk.done) return;
      progress += chunk.value.length / bytes;
      showProgress();
      count(reader, bytes);
    });
  }

  /** The program waits for this response, to know whether a node serves the page (web/src/browser/node/detect.rs). */
  function askWhoServes() {
    // Without a network, only a node on this machine can respond.
    var mayRespond = navigator.onLine || /^(localhost|.+\.localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);
    return {
      response: mayRespond ? fetch("./", { method: "HEAD" }).catch(function () {}) : Promise.resolve(),
      sentMs: performance.now(),
    };
  }

  /** Sets the attributes that the program will set, so that colours and layout do not jump when it starts. */
  function anticipateLook() {
    var root = document.documentElement;
    if (/[#&]embed=\w/.test(location.hash)) root.setAttribute("data-embed", "");
    try {
      root.setAttribute("data-theme", localStorage.getItem("mini-raft.theme") || "auto");
    } catch (error) {
      // The browser forbids storage, so no theme was stored.
    }
  }

  function showProgress() {
    var bar = document.getElementById("start-progress");
    if (bar) bar.value = progress;
  }

  /** Shows the problem in place of the progress, or on top of the page that has stopped. */
  function showProblem() {
    if (!problem || document.readyState === "loading") return;
    var notice = document.getElementById("start-status") || document.getElementById("start");
    if (!notice) {
      notice = document.createElement("div");
      notice.id = "start";
      notice.className = "start stopped";
      notice.setAttribute("role", "alert");
      document.body.appendChild(notice);
    }
    var strong = document.createElement("strong");
    strong.textContent = problem[0];
    notice.textContent = "";
    notice.appendChild(strong);
    notice.appendChild(document.createTextNode(problem[1]));
  }

  function failed(error) {
    if (!started) {
      problem = problem || [
        "The page could not start.",
        "Check your connection, and load the page again. If that does not help, use a current version of Firefox, Chrome, Edge or Safari.",
      ];
    } else if (error instanceof WebAssembly.RuntimeError) {
      problem = [
        "The page has stopped.",
        "That is a mistake in it, not in what you did. Load it again to go on. If you report it, add this: " + complaint,
      ];
    }
    showProblem();
  }

  // When the program panics, it writes the reason to the console, followed by a stack trace.
  var write = console.error;
  console.error = function () {
    complaint = Array.prototype.join.call(arguments, " ").split("\n\nStack:")[0];
    write.apply(console, arguments);
  };

  // If a script does not load, the event does not bubble. Only a listener that captures gets it.
  addEventListener(
    "error",
    function (event) {
      if (event.error || event.target instanceof HTMLScriptElement) failed(event.error);
    },
    true
  );
  addEventListener("unhandledrejection", function (event) {
    failed(event.reason);
  });
  // The download may advance or fail before the body is there.
  document.addEventListener("readystatechange", function () {
    showProgress();
    showProblem();
  });
})();
