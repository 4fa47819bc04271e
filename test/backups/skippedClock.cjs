// Preloaded into a peer and its children. It adds the milliseconds in a file to the monotonic clock of the runner.
const { readFileSync } = require('node:fs');

if (/runner.main\.js$/.test(process.argv[1] ?? '')) {
  const realNow = performance.now.bind(performance);
  let skippedMs = 0;

  setInterval(() => {
    skippedMs = Math.max(skippedMs, Number(readFileSync(process.env.SKIPPED_CLOCK_FILE, 'utf8')));
  }, 200).unref();
  performance.now = () => realNow() + skippedMs;
}
