// Registers the service worker sw.js, and hands it the program and the languages. In a browser without service workers,
// the page works only online.

/** The name of the cache in which the page leaves the program for the worker, and of the lock on it. */
const DOWNLOAD = `mini-raft download ${new URL("./", location.href)}`;

/** Saves the worker a second download of the program. The HTTP cache would do that only with the right headers. */
async function keepProgram({ url, running }) {
  const response = await running;
  if (!response || (await caches.match(url, { ignoreVary: true }))) return;
  await caches.delete(DOWNLOAD);
  await (await caches.open(DOWNLOAD)).put(url, response);
}

/**
 * A new program gives the worker a new address, so that the browser installs it at once. Chromium puts off an update at
 * the same address for as long as the page plays.
 */
function register({ url }) {
  return navigator.serviceWorker.register(`./sw.js?${url.split("-").at(-1).split("_")[0]}`);
}

/** A worker does not see the downloads of a page that was opened before it took over. */
function keepLanguages(registration) {
  const handOver = () => {
    const worker = registration.installing ?? registration.waiting ?? registration.active;
    for (const { url, text } of window.languages.list) if (text) worker?.postMessage({ url, text });
  };
  handOver();
  addEventListener("LanguageLoaded", handOver);
  registration.addEventListener("updatefound", handOver);
}

if ("serviceWorker" in navigator && window.program) {
  // The worker waits for this lock before it downloads anything, so it does not delay the program. The lock must not
  // wait for the registration in turn: that may be queued behind a worker that waits for the lock.
  const warn = (error) => console.warn("The page may not work offline:", error.message);
  const whileLocked = () => {
    // A worker that is installed already may have lost files since then.
    navigator.serviceWorker.controller?.postMessage({ url: window.program.url });
    register(window.program).then(keepLanguages).catch(warn);
    return keepProgram(window.program);
  };
  navigator.locks.request(DOWNLOAD, whileLocked).catch(warn);
}
