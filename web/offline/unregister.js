// Takes the place of register.js in the page of `make serve` and `trunk serve`. A service worker outlives its server: it
// would show the old page during the next build, and later answer for another project on the same port. So this page
// registers none, and removes the one that an earlier page has left at its address.

/** The address of the page's folder. The names of the caches of sw.js and register.js have it. */
const SCOPE = new URL("./", location.href).href;

async function removeWorker() {
  const registration = await navigator.serviceWorker.getRegistration(SCOPE);
  if (registration?.scope === SCOPE) await registration.unregister();
  // The worker still answers this page, and would fill its cache again while the program loads.
  await window.program?.running;
  for (const name of await caches.keys()) {
    if (name.startsWith(`mini-raft ${SCOPE} `) || name === `mini-raft download ${SCOPE}`) await caches.delete(name);
  }
}

if ("serviceWorker" in navigator) {
  removeWorker().catch((error) => console.warn("An earlier offline worker may remain:", error.message));
}
