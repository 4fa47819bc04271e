import { expect, test } from 'vitest';
import { Universe } from '../../foundation/world/simulated/index.ts';
import { SimulatedAudience } from '../../simulator/video/simulatedAudience.ts';
import type { Grant } from './index.ts';

function office(seed = 1) {
  const universe = new Universe({ seed });
  const audience = new SimulatedAudience(universe, { share: 'site', bandwidths: [300_000] });
  const site = audience.addSite();
  const join = (subnet = 0): void => {
    audience.join(site);
    audience.watchers.at(-1)!.host.side = subnet;
    universe.runFor(2_000);
  };
  return { universe, audience, join };
}

/** Viewers of a private stream. The hubs close no socket, so only the viewers enforce the grants. */
function privateOffice(grants: Grant[]) {
  const { universe, audience, join } = office();
  const waiting = [...grants];
  for (const { hub } of audience.peers.peers) {
    const accept = hub.accept.bind(hub);
    hub.accept = (network, channel) => accept(network, channel, waiting.shift());
  }

  for (const _ of grants) join();
  universe.runFor(8_000);
  return {
    universe,
    audience,
    neighbours: () => audience.watchers.map(({ playback }) => playback.viewer.stats.neighbours),
  };
}

const lasting: Grant = { series: 'a', expiresAtMs: 1e9 };

test.each([1, 2, 3, 4, 5])('viewers of two subnets that start at once have two rings after 10 s (seed %i)', (seed) => {
  const { universe, audience } = office(seed);
  const site = audience.addSite();
  for (let i = 0; i < 4; i++) audience.join(site).host.side = i % 2;

  universe.runFor(10_000);
  expect(audience.copiesIn(10_000)).toBeLessThan(2.3);
});

test('three subnets form a ring each, and the failing calls between them die down', () => {
  const { universe, audience, join } = office();
  for (let i = 0; i < 9; i++) join(i % 3);
  audience.watchers[4]!.playback.viewer.counters.stalledMs += 1_500;
  universe.runFor(30_000);

  const [site] = audience.peers.coordinator!.summarise(new Map());
  expect(site).toMatchObject({ viewers: 9, rings: 3, stalledSeconds: 1.5 });
  expect(site!.copies).toBeCloseTo(3, 0);
  expect(audience.copiesIn(10_000)).toBeLessThan(3.4);

  universe.runFor(140_000);
  let connections = 0;
  for (const { host } of audience.watchers) {
    const create = host.createConnection.bind(host);
    host.createConnection = (...words) => {
      connections++;
      return create(...words);
    };
  }

  universe.runFor(40_000);
  expect(connections).toBeLessThan(8);
});

test('a viewer whose link has expired, or is of another series, has no neighbours (TV-8)', () => {
  const { universe, neighbours } = privateOffice([
    lasting,
    lasting,
    { ...lasting, expiresAtMs: 20_000 },
    { ...lasting, series: 'b' },
  ]);
  expect(neighbours()).toEqual([2, 2, 2, 0]);

  universe.runFor(6_000);
  expect(neighbours()).toEqual([1, 1, 0, 0]);
});

test('viewers of a private stream part when they cannot resume their sockets (TV-8)', () => {
  const { universe, audience, neighbours } = privateOffice([lasting, lasting]);
  expect(neighbours()).toEqual([1, 1]);

  for (const close of audience.peers.peers.flatMap(({ sockets }) => [...sockets])) close();
  universe.runFor(3_500);
  expect(neighbours()).toEqual([0, 0]);
});
