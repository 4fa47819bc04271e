import { expect, test } from 'vitest';
import { Universe } from '../../foundation/world/simulated/index.ts';
import { SimulatedAudience } from '../../simulator/video/simulatedAudience.ts';

const bandwidths = [864_000, 2_638_000];
const fibre = { up: 4_000_000, down: 8_000_000, delayMs: 8, loss: 0.01 };
const dsl = { up: 87_000, down: 1_200_000, delayMs: 8, loss: 0.01 };

/** A line keeps its object, so a test can change its rates. */
function audienceOn(lines, options, seed = 1) {
  const audience = new SimulatedAudience(new Universe({ seed }), { bandwidths });
  for (const [i, line] of lines.entries()) {
    audience.join(audience.addSite(line), { rendition: 1, latencyMs: 10_000, ...options?.[i] });
    audience.universe.runFor(i === 0 ? 5_000 : 300);
  }

  audience.universe.runFor(40_000);
  return {
    audience,
    universe: audience.universe,
    stalls: () => audience.watchers.map(({ playback }) => playback.stalls),
  };
}

test('a fast line sends more than four copies of 720 lines, and no viewer stalls when it becomes slow (TV-4)', () => {
  const fast = { ...fibre };
  const { audience, universe, stalls } = audienceOn([fast, ...Array(8).fill(dsl)]);
  const { host } = audience.watchers[0];
  const before = host.remoteBytes;
  universe.runFor(20_000);
  expect((8 * (host.remoteBytes - before)) / 20 / bandwidths[1]).toBeGreaterThan(4);

  fast.up = 400_000;
  universe.runFor(40_000);
  expect(stalls()).toEqual(Array(9).fill(0));
});

test('a line that just carries the stream falls back in time when its parent sends nothing (TV-4)', () => {
  const { stalls } = audienceOn([fibre, { ...dsl, down: 420_000, loss: 0 }], [{ misconduct: 'withholds' }]);
  expect(stalls()).toEqual([0, 0]);
});

test('a line that is slower than the stream gets nothing but the segments that its player asks for', () => {
  const { audience } = audienceOn([fibre, { up: 50_000, down: 200_000 }]);
  expect(audience.watchers[1].playback.viewer.counters.received).toMatchObject({ socket: 0, remote: 0 });
});

test.each([1, 21, 23, 27])('a viewer follows its line down to a lower rendition, and up again (seed %i)', (seed) => {
  const line = { ...dsl };
  const { audience, universe } = audienceOn([fibre, fibre, line], [{}, { rendition: 0 }, { rendition: 'auto' }], seed);
  const { playback } = audience.watchers[2];
  expect(playback.viewer.rendition).toBe(1);

  line.down = 200_000;
  universe.runFor(60_000);
  expect([playback.viewer.rendition, playback.stalledMs]).toEqual([0, 0]);

  line.down = dsl.down;
  universe.runFor(120_000);
  expect(playback.viewer.rendition).toBe(1);
});
