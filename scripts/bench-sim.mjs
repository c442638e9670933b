// Compares the speed of the simulator as wasm and as a native program: events per second in the same run.
//
//   scripts/bench-sim.mjs NATIVE WASM      the two files that scripts/bench-sim.sh builds

import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";

const [native, wasm] = process.argv.slice(2);
const SECONDS = 600;
const ROUNDS = 7;

const { instance } = await WebAssembly.instantiate(await readFile(wasm), {});
const asWasm = () => {
  const start = performance.now();
  const events = instance.exports.simulate_seconds(SECONDS);
  return events / ((performance.now() - start) / 1000);
};
const natively = () => Number(execFileSync(native, ["rate", String(SECONDS)], { encoding: "utf8" }));
const median = (numbers) => numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

// The first run does not count, because the engine still compiles the wasm.
asWasm();
const rounds = Array.from({ length: ROUNDS }, () => ({ native: natively(), wasm: asWasm() }));
const rates = { native: median(rounds.map(({ native }) => native)), wasm: median(rounds.map(({ wasm }) => wasm)) };
const millions = (rate) => `${(rate / 1e6).toFixed(2)} million events a second`;
console.log(`natively: ${millions(rates.native)}`);
console.log(`as wasm:  ${millions(rates.wasm)}, ${(rates.wasm / rates.native).toFixed(2)} of it`);
