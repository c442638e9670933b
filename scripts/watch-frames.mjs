// Measures frames inside the page, for scripts/bench-page.mjs.

/**
 * Runs in the page before all other scripts. Measures the duration of frames and the memory of the wasm module, and
 * provides the results through `window.watched`.
 */
export function watchFrames() {
  const ask = window.requestAnimationFrame.bind(window);
  /** When the first callback of the latest frame began. Leptos updates the page after a callback, not within it. */
  let frame = { now: -1, begun: 0 };
  window.requestAnimationFrame = (callback) =>
    ask((now) => {
      if (now !== frame.now) frame = { now, begun: performance.now() };
      callback(now);
    });

  let wasm;
  for (const way of ["instantiate", "instantiateStreaming"]) {
    const original = WebAssembly[way].bind(WebAssembly);
    WebAssembly[way] = async (...all) => {
      const made = await original(...all);
      // Finds the memory by its type, because older builds shortened the names of exports.
      wasm = Object.values((made.instance ?? made).exports).find((it) => it instanceof WebAssembly.Memory);
      return made;
    };
  }

  /** Waits for the next frame, after the callbacks that were requested earlier. Returns the start time of the frame. */
  const nextFrame = () => new Promise(requestAnimationFrame);
  /** Waits until the current frame has been styled, laid out and painted. Returns how long it took in all. */
  const painted = () =>
    new Promise((resolve) => {
      const { begun } = frame;
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => resolve(performance.now() - begun);
      port2.postMessage(0);
    });

  /** A small random generator with a seed, so that the jumps are the same in each run. */
  let seed = 1;
  const position = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };

  window.watched = {
    wasmBytes: () => wasm.buffer.byteLength,

    /** Presses a key this many times within one frame. Returns how long that frame took. */
    press: async (key, times) => {
      await nextFrame();
      await painted();
      for (let time = 0; time < times; time += 1) {
        document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
      }
      await nextFrame();
      return painted();
    },

    /**
     * Measures all frames for this time: how long each took until it was painted, how long after the previous one it
     * started, and how many messages it showed.
     */
    follow: async (ms) => {
      const [works, gaps, messages] = [[], [], []];
      let last = await nextFrame();
      const until = last + ms;
      while (last < until) {
        const now = await nextFrame();
        gaps.push(now - last);
        last = now;
        works.push(await painted());
        messages.push(document.querySelectorAll("[data-message]").length);
      }
      return { works, gaps, messages };
    },

    /** Clicks at this many random positions of an element. Returns how long each click took until it was painted. */
    jumps: async (selector, count) => {
      const { left, top, width } = document.querySelector(selector).getBoundingClientRect();
      const spans = [];
      for (let jump = 0; jump < count; jump += 1) {
        await nextFrame();
        await painted();
        const at = { clientX: left + position() * width, clientY: top + 20, bubbles: true };
        document.querySelector(selector).dispatchEvent(new PointerEvent("pointerdown", at));
        document.querySelector(selector).dispatchEvent(new PointerEvent("pointerup", at));
        await nextFrame();
        spans.push(await painted());
      }
      return spans;
    },

    /** Moves the pressed mouse along an element. Moves from outside the page would not keep step with its frames. */
    drag: async (selector, { positions, framesPerMove }) => {
      const element = document.querySelector(selector);
      for (const clientX of positions) {
        element.dispatchEvent(new PointerEvent("pointermove", { clientX, pointerId: 1, buttons: 1, bubbles: true }));
        for (let count = 0; count < framesPerMove; count += 1) await nextFrame();
      }
      await painted();
    },
  };
}
