// Runs headless viewers of one kind. It answers each message with their stalls and its CPU time.
import { orThrow } from '../../dist/foundation/base/index.js';
import { startHeadless } from '../../dist/video/native/index.js';
import { pause } from '../shared/realSystem.mjs';
import { plainLoader, play, rivalLoader } from './otherPlayers.mjs';

const { kind, count, urls, config } = JSON.parse(process.argv[2]);
const joinEveryMs = 250;

/** Peers tell sites apart by address. */
const kinds = {
  site: async (url) => orThrow(await startHeadless(new URL(url))).playback,
  sites: async (url, i) => orThrow(await startHeadless(new URL(url), { bind: `127.0.0.${10 + i}` })).playback,
  plain: (url) => play(url, plainLoader),
  rival: async (url, i) => play(url, await rivalLoader(url, i, config)),
};

const players = [];
for (let i = 0; i < count; i++) {
  players.push(await kinds[kind](urls[i % urls.length], i));
  await pause(joinEveryMs);
}
process.on('message', () => {
  const { user, system } = process.cpuUsage();
  process.send({ stalls: players.reduce((sum, { stalls }) => sum + stalls, 0), cpuMs: (user + system) / 1_000 });
});
process.on('disconnect', () => process.exit());
process.send('started');
