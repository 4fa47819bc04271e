import { expect, test } from 'vitest';
import { Universe } from '../../foundation/world/simulated/index.ts';
import { Flow } from './flow.ts';
import { packetBytes } from './limits.ts';
import { Line } from './lines.ts';

test('a flow with loss keeps its order, and has about the rate of the formula of Mathis', () => {
  const universe = new Universe({ seed: 1 });
  const line = () => new Line({ up: 1e9, down: 1e9, loss: 0.01 }, 25);
  const flow = new Flow(universe, line(), line());

  const arrived = [];
  for (let i = 0; i < 2_000; i++) flow.send(10 * packetBytes, () => arrived.push(i));
  universe.runFor(100_000);

  const packetsPerRoundTrip = (10 * arrived.length) / 1_000;
  expect(packetsPerRoundTrip / Math.sqrt(1.5 / 0.01)).toSatisfy((ratio) => ratio > 0.8 && ratio < 1.25);
  expect(arrived).toEqual([...arrived.keys()]);
});
