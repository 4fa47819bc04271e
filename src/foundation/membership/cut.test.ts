import { expect, test } from 'vitest';
import { OverlayCluster } from '../../../test/fixtures/rigs/overlayCluster.ts';
import { Reader } from '../base/index.ts';
import { MessageCursor } from '../world/index.ts';
import { overlayProtocol } from './messages.ts';

/** Counts the messages that the overlays of a cluster send, by kind. */
function listen({ universe: { network } }: OverlayCluster): Map<string, number> {
  const said = new Map<string, number>();
  const transmit = network.transmit.bind(network);
  network.transmit = (from, to, frame) => {
    const messages = new MessageCursor(frame.bytes, frame.at, frame.end);
    while (messages.next()) {
      const { kind } = overlayProtocol.schema.read(new Reader(frame.bytes, messages.at, messages.end));
      said.set(kind, (said.get(kind) ?? 0) + 1);
    }
    transmit(from, to, frame);
  };
  return said;
}

test('several peers crash at once: a peer that missed the removal is told of it, and all views agree afterwards', () => {
  const cluster = new OverlayCluster(1);
  cluster.grow(40);
  const said = listen(cluster);
  for (const name of ['p7', 'p19', 'p31']) cluster.host(name).crash();
  cluster.universe.runFor(10_000);
  expect(cluster.deadTo('p0')).toEqual(['p19', 'p31', 'p7']);
  expect(said.get('votes')).toBeGreaterThan(0);
  expect(said.get('difference') ?? 0).toBeLessThan(10);
  said.clear();
  cluster.universe.runFor(30_000);
  expect(said.get('digest')).toBeGreaterThan(300);
  expect(said.get('sections')).toBeUndefined();
});
