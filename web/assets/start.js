// Shows a message if the page cannot start or has crashed. The script is separate from the wasm, because the wasm may
// be what fails. It uses only syntax that old browsers understand. It also sends the one request that must not wait for
// the wasm.

(function () {
  var started = false;
  var complaint = "";

  // When the program panics, it writes the reason to the console, followed by a stack trace.
  var write = console.error;
  console.error = function () {
    complaint = Array.prototype.join.call(arguments, " ").split("\n\nStack:")[0];
    write.apply(console, arguments);
  };

  function say(title, detail) {
    var place = document.getElementById("start");
    if (!place) {
      place = document.createElement("div");
      place.id = "start";
      place.className = "start stopped";
      place.setAttribute("role", "alert");
      document.body.appendChild(place);
    }
    var strong = document.createElement("strong");
    strong.textContent = title;
    place.textContent = "";
    place.appendChild(strong);
    place.appendChild(document.createTextNode(detail));
  }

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
      return ["This browser does not run the page.", "The laboratory is a WebAssembly program: allow WebAssembly, and load the page again."];
    }
  }

  var reason = obstacle();

  // The program needs to know whether a node of a cluster serves the page (web/src/browser/node/detect.rs). Without
  // this request, it does not show the page.
  if (!reason) {
    // Without a network, only a node on this machine can respond.
    var mayRespond = navigator.onLine || /^(localhost|.+\.localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);
    window.firstRequest = {
      response: mayRespond ? fetch("./", { method: "HEAD" }).catch(function () {}) : Promise.resolve(),
      sentMs: performance.now(),
    };
  }

  function failed(error) {
    if (reason) return;
    if (!started) {
      say(
        "The page could not start.",
        "Its program did not load. Look at your connection and load the page again; if that does not help, use a current version of Firefox, Chrome, Edge or Safari."
      );
    } else if (error instanceof WebAssembly.RuntimeError) {
      say(
        "The page has stopped.",
        "That is a mistake in it, not in what you did. Load it again to go on. If you report it, add this: " + complaint
      );
    }
  }

  addEventListener("TrunkApplicationStarted", function () {
    started = true;
  });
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
  addEventListener("DOMContentLoaded", function () {
    if (reason) say(reason[0], reason[1]);
  });
})();
