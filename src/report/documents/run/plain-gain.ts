/** Written by `npm run bench -- --write main-round`: do not edit. WASM's speed-ups over plain JavaScript. */
export const PLAIN_GAIN = {
  processor: "AMD EPYC",
  sampling: 1.8,
  whole: 4.1,
};
