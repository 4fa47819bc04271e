// Preloaded into a peer and its runner. It adds the milliseconds in a file to their wall clock, but not to the monotonic one.
const { readFileSync } = require('node:fs');

const pollMs = 200;
const realNow = Date.now;
let errorMs = 0;

function readError() {
  try {
    errorMs = Number(readFileSync(process.env.STEPPED_CLOCK_FILE, 'utf8'));
  } catch {
    // The clock is right until the test writes the file.
  }
}

readError();
setInterval(readError, pollMs).unref();

Date.now = () => realNow() + errorMs;
globalThis.Date = new Proxy(Date, {
  construct: (RealDate, words, target) => Reflect.construct(RealDate, words.length > 0 ? words : [Date.now()], target),
});
