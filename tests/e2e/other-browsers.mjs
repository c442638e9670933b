// Starts Firefox, and WebKit in place of Safari. This needs no package: Firefox understands the protocol Marionette and
// WebKit's driver understands WebDriver, with the same commands. `startFirefox` and `startWebKit` both return
// `{ open(url), run(script, args), act(actions), close() }`.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";

import { TIMEOUT_MS } from "./wait.mjs";

/** The size of the window. At this width, the bar shows all its tools, also beside a scroll bar. */
const WIDTH = 1100;
const HEIGHT = 900;

const PREFERENCES = {
  // Firefox picks a free port, and writes it into a file in its profile.
  "marionette.port": 0,
  "app.update.enabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
};

// Kills the browsers when the tests end or are interrupted. Otherwise the browsers could run for ever.
const programs = new Set();
process.on("exit", () => programs.forEach((program) => program.kill("SIGKILL")));
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

function start(program, flags, options) {
  const started = spawn(program, flags, options);
  programs.add(started);
  return started;
}

export async function startFirefox() {
  const profile = await mkdtemp(join(tmpdir(), "firefox-"));
  const preferences = Object.entries(PREFERENCES).map(([name, value]) => `user_pref("${name}", ${value});\n`);
  await writeFile(join(profile, "user.js"), preferences.join(""));
  const size = ["-width", `${WIDTH}`, "-height", `${HEIGHT}`];
  const firefox = start(process.env.FIREFOX, ["-marionette", "-headless", "-no-remote", "-profile", profile, ...size], {
    stdio: "ignore",
    // As root, Firefox does not start with the home folder of another user.
    env: { ...process.env, HOME: profile },
  });
  const end = async () => {
    if (firefox.exitCode === null && firefox.kill("SIGKILL")) await once(firefox, "exit");
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    // The file is empty for a moment, which is no valid JSON.
    const port = await succeeds(async () => JSON.parse(await readFile(join(profile, "MarionetteActivePort"), "utf8")));
    const socket = connect(port, "127.0.0.1");
    const ask = marionette(socket);
    await ask("WebDriver:NewSession", { capabilities: {} });
    return {
      open: (url) => ask("WebDriver:Navigate", { url }),
      run: async (script, args) => (await ask("WebDriver:ExecuteScript", { script, args })).value,
      act: (actions) => ask("WebDriver:PerformActions", { actions }),
      close: () => {
        socket.destroy();
        return end();
      },
    };
  } catch (reason) {
    await end();
    throw reason;
  }
}

/**
 * Returns a function that sends a command to Firefox over the Marionette protocol. A message is its length in bytes, a
 * colon, and JSON: `[0, id, command, parameters]` for a command, and `[1, id, error, result]` for its answer.
 */
function marionette(socket) {
  const waiting = new Map();
  let received = Buffer.alloc(0);
  socket.on("data", (chunk) => {
    received = Buffer.concat([received, chunk]);
    for (let colon; (colon = received.indexOf(":")) > 0; ) {
      const end = colon + 1 + Number(received.subarray(0, colon));
      if (received.length < end) return;
      const message = JSON.parse(received.subarray(colon + 1, end));
      received = received.subarray(end);
      // The first message is a greeting, which is not an array.
      if (Array.isArray(message)) waiting.get(message[1])(message);
    }
  });
  let last = 0;
  return async (command, parameters) => {
    const id = ++last;
    const text = JSON.stringify([0, id, command, parameters]);
    socket.write(`${Buffer.byteLength(text)}:${text}`);
    const [, , error, result] = await new Promise((answered) => waiting.set(id, answered));
    if (error) throw new Error(`${command}: ${error.message}`);
    return result;
  };
}

export async function startWebKit() {
  // WebKit needs a screen. Xvfb provides one, picks a free display number, and writes it to descriptor 3.
  const screen = start("Xvfb", ["-displayfd", "3", "-screen", "0", "1600x1200x24"], {
    stdio: ["ignore", "ignore", "ignore", "pipe"],
  });
  const [number] = await once(screen.stdio[3], "data");
  const port = await freePort();
  const driver = start("WebKitWebDriver", [`--port=${port}`], {
    stdio: "ignore",
    // With the DMA-BUF renderer, which is usually faster, a frame takes 0.2 s on this screen.
    env: { ...process.env, DISPLAY: `:${`${number}`.trim()}`, WEBKIT_DISABLE_DMABUF_RENDERER: "1" },
  });
  const ask = async (method, path, parameters) => {
    const body = parameters && JSON.stringify(parameters);
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body });
    const { value } = await response.json();
    if (value?.error) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  };
  let session;
  const close = async () => {
    // The end of the session also ends the browser.
    if (session) await ask("DELETE", session).catch(() => {});
    driver.kill();
    screen.kill();
  };
  try {
    await succeeds(() => ask("GET", "/status"));
    const browser = { "webkitgtk:browserOptions": { binary: process.env.WEBKIT, args: ["--automation"] } };
    const { sessionId } = await ask("POST", "/session", { capabilities: { alwaysMatch: browser } });
    session = `/session/${sessionId}`;
    const post = (path, parameters) => ask("POST", `${session}/${path}`, parameters);
    await post("window/rect", { width: WIDTH, height: HEIGHT });
    return {
      open: (url) => post("url", { url }),
      run: (script, args) => post("execute/sync", { script, args }),
      act: (actions) => post("actions", { actions }),
      close,
    };
  } catch (reason) {
    await close();
    throw reason;
  }
}

/** Calls `attempt` until it succeeds, because a browser needs time to start. */
async function succeeds(attempt) {
  for (const until = Date.now() + TIMEOUT_MS; ; await wait(100)) {
    try {
      return await attempt();
    } catch (reason) {
      if (Date.now() > until) throw reason;
    }
  }
}

async function freePort() {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address();
  await new Promise((closed) => probe.close(closed));
  return port;
}
