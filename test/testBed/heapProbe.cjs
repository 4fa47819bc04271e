// Preloaded into a peer and its runner. When a file `request` appears in a folder, it collects garbage and answers there.
const { existsSync, writeFileSync } = require('node:fs');
const { basename, join } = require('node:path');
const v8 = require('node:v8');
const { runInNewContext } = require('node:vm');
const { isMainThread } = require('node:worker_threads');

const folder = process.env.HEAP_PROBE_FOLDER;
const answer = join(folder, `${process.pid}.json`);
const pollMs = 500;

function measure() {
  v8.setFlagsFromString('--expose-gc');
  runInNewContext('gc')();

  const { used_heap_size: used, external_memory: external } = v8.getHeapStatistics();
  const young = v8.getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  return {
    program: basename(join(process.argv[1], '..')),
    liveBytes: used + external,
    youngBytes: young.physical_space_size,
  };
}

function poll() {
  if (existsSync(join(folder, 'request')) && !existsSync(answer)) writeFileSync(answer, JSON.stringify(measure()));
}

if (isMainThread) setInterval(poll, pollMs).unref();
