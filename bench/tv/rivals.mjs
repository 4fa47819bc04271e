import { fork } from 'node:child_process';
import { once } from 'node:events';
import { pause } from '../shared/realSystem.mjs';
import { rivalModules, rivalVersion } from './rivalPackages.mjs';
import { TestStream } from './testStream.mjs';

const counts = [12, 24];
const warmUpMs = 12_000;
const segments = 15;

const variantsWith = (announceTrackers) => [
  { name: 'Selfman, one site', kind: 'site' },
  { name: 'Selfman, separate sites', kind: 'sites' },
  { name: 'plain HTTP', kind: 'plain' },
  { name: 'p2p-media-loader, untuned at 5 s latency', kind: 'rival', config: { announceTrackers } },
  { name: 'p2p-media-loader, tuned', kind: 'rival', config: { announceTrackers, highDemandTimeWindow: 2 } },
];

async function measure(stream, variant, count) {
  const urls = (await stream.report()).urls.map(({ url }) => url);
  const child = fork(new URL('viewerProcess.mjs', import.meta.url), [JSON.stringify({ ...variant, count, urls })]);
  const ended = once(child, 'exit');
  const next = () =>
    Promise.race([once(child, 'message'), ended.then(() => Promise.reject(new Error(`${variant.name} has failed`)))]);
  const read = async () => {
    child.send('read');
    return { ...(await next())[0], atMs: performance.now() };
  };
  try {
    await next();
    await pause(warmUpMs);
    const before = await read();
    const copies = await stream.copiesIn(segments);
    const after = await read();
    const cpu = (100 * (after.cpuMs - before.cpuMs)) / (after.atMs - before.atMs) / count;
    return { ...variant, count, copies, stalls: after.stalls - before.stalls, cpu };
  } finally {
    child.kill();
    await ended;
  }
}

function goalsOf(results) {
  return results
    .filter(({ name }) => name.startsWith('Selfman'))
    .flatMap(({ name, count, copies, stalls }) => {
      const plain = results.find((one) => one.kind === 'plain' && one.count === count).stalls;
      return [
        { what: `${name}, ${count} viewers: copies`, figure: copies, goal: 'at most 1.15', isMet: copies <= 1.15 },
        {
          what: `${name}, ${count} viewers: stalls`,
          figure: stalls,
          goal: `at most ${plain}, as plain HTTP`,
          isMet: stalls <= plain,
        },
      ];
    });
}

async function run() {
  const { default: Tracker } = await import(new URL('bittorrent-tracker/server.js', rivalModules));
  const tracker = new Tracker({ udp: false, http: false, ws: true, stats: false });
  await new Promise((resolve) => tracker.listen(0, '127.0.0.1', resolve));
  const stream = new TestStream();
  const results = [];
  try {
    await stream.start();
    for (const count of counts)
      for (const variant of variantsWith([`ws://127.0.0.1:${tracker.ws.address().port}`])) {
        results.push(await measure(stream, variant, count));
        console.error(JSON.stringify(results.at(-1)));
      }
  } finally {
    tracker.close();
    await stream.stop();
  }
  return {
    method:
      `Headless viewers in one process play the test stream from three real peers, 5 s behind the live edge, on node-datachannel. They join 250 ms apart. After ${warmUpMs / 1_000} s, ` +
      `the peers' own counters are read before and after ${segments} segments. They include playlists and our control messages, but not the traffic of the other's tracker. ` +
      `p2p-media-loader is version ${rivalVersion}; tuned means a highDemandTimeWindow of 2 s instead of 15 s. Untuned, it loads the next 15 s over HTTP, so it shares nothing at this latency. Its plug-in for hls.js normally plays further behind the edge, which is not measured here. The links have no limit and no delay.`,
    columns: ['player', 'viewers', 'origin copies', 'stalls', 'CPU of a viewer, % of a core'],
    rows: results.map(({ name, count, copies, stalls, cpu }) => [name, count, copies, stalls, cpu]),
    goals: goalsOf(results),
  };
}

export const experiment = { title: 'Beside plain HTTP and p2p-media-loader', run };
