// Preloaded into a peer and its runner. When a file `request` appears in a folder, it collects garbage and answers there.
const { existsSync, writeFileSync } = require('node:fs');
const { Session } = require('node:inspector/promises');
const { basename, join } = require('node:path');
const v8 = require('node:v8');
const { isMainThread } = require('node:worker_threads');

const folder = process.env.HEAP_PROBE_FOLDER;
const answer = join(folder, `${process.pid}.json`);
const pollMs = 500;

/** This collection also returns free pages to the kernel. V8 does that by itself when it is idle, but at no set time. */
async function collectGarbage() {
  const session = new Session();
  session.connect();
  await session.post('HeapProfiler.collectGarbage');
  setImmediate(() => session.disconnect());
}

async function poll() {
  if (existsSync(join(folder, 'request')) && !existsSync(answer)) {
    await collectGarbage();

    const { used_heap_size: used, total_physical_size: physical, external_memory: external } = v8.getHeapStatistics();
    const program = basename(join(process.argv[1], '..'));
    writeFileSync(answer, JSON.stringify({ program, liveBytes: used + external, physicalBytes: physical }));
  }

  setTimeout(poll, pollMs).unref();
}

if (isMainThread) void poll();
