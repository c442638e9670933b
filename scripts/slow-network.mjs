// A slow network between a browser and a local server, for scripts/bench-page.mjs. The throttling of the browser's
// developer tools would leave out the requests of the service worker.

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as wait } from "node:timers/promises";

/** Lighthouse's slow mobile network: 1.6 Mbit/s. */
const BYTES_PER_MS = 200;
const ROUND_TRIP_MS = 150;
const PACKET_BYTES = 1_460;
/** Timers fire late. The link makes up for this much, or it would be slower than it should. */
const LATENESS_MS = 20;

/** Starts a proxy for the server at `url`. All its connections share the bandwidth. Returns `{ url, close }`. */
export async function throughSlowNetwork(url) {
  const target = new URL(url);
  const sockets = new Set();
  let linkFreeAtMs = 0;

  /** Connections take turns, because each reserves the link for one packet at a time. */
  async function download(host, browser) {
    for await (const chunk of host) {
      linkFreeAtMs = Math.max(linkFreeAtMs, performance.now() - LATENESS_MS);
      for (let at = 0; at < chunk.length && !browser.destroyed; at += PACKET_BYTES) {
        const packet = chunk.subarray(at, at + PACKET_BYTES);
        linkFreeAtMs += packet.length / BYTES_PER_MS;
        await wait(Math.max(0, linkFreeAtMs - performance.now()));
        browser.write(packet);
      }
    }
    browser.end();
  }

  /** Requests are small, so they only get the latency of both directions, after the handshake's latency. */
  async function upload(browser, host) {
    const connectedAtMs = performance.now() + ROUND_TRIP_MS;
    for await (const chunk of browser) {
      await wait(Math.max(0, connectedAtMs - performance.now()) + ROUND_TRIP_MS);
      host.write(chunk);
    }
    host.destroy();
  }

  const proxy = createServer({ noDelay: true }, (browser) => {
    const pair = [browser, connect(target.port, target.hostname)];
    const hangUp = () => pair.forEach((socket) => socket.destroy());
    for (const socket of pair) sockets.add(socket.on("error", hangUp));
    Promise.all([upload(browser, pair[1]), download(pair[1], browser)]).catch(hangUp);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${proxy.address().port}${target.pathname}`,
    close: () => {
      proxy.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
