import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { Coordinator } from './index.ts';
import { failuresMax, reviewEveryRounds } from './limits.ts';

const orphan = ['', '', '', ''];

function rig(share = 'all') {
  const coordinator = new Coordinator({ isLive: true, share }, new Random(1));
  const orders = [];
  const parents = new Map();
  const hub = coordinator.connect(({ viewer, order }) => {
    orders.push({ viewer, ...order });
    if (order.kind === 'assign') parents.get(viewer)[order.stripe] = order.parent;
  });
  const send = (viewer, request, site = viewer) => hub.onEvent({ kind: 'request', viewer, site, request });
  const report = (viewer, fields = {}, site = viewer) => {
    const audience = { viewers: 1, pieces: 0, latePieces: 0 };
    const state = { rendition: 0, parents: orphan, slots: 16, hopMs: 50, budgetMs: 1_600, nat: 'stable', audience };
    parents.set(viewer, [...(fields.parents ?? orphan)]);
    send(viewer, { kind: 'report', ...state, position: 0, runs: [], ...fields }, site);
  };
  const rounds = (count = 3) => Array.from({ length: count }, () => coordinator.round(1));
  return { hub, orders, parents, send, report, rounds };
}

test('under churn every stripe reaches every viewer without a cycle, within the slots of the parents (TV-5)', () => {
  const { hub, parents, report, rounds } = rig();
  const random = new Random(2);
  const slots = new Map();
  for (let step = 0; step < 300; step++) {
    const viewer = `v${random.below(60)}`;
    slots.set(viewer, random.pick([0, 3, 6, 16]));
    if (random.chance(0.2) && parents.delete(viewer)) hub.onEvent({ kind: 'left', viewer });
    else report(viewer, { slots: slots.get(viewer), hopMs: random.below(600), parents: parents.get(viewer) ?? orphan });
    rounds(step === 0 ? 3 : 1);
    const all = [...parents.values()].flat();
    for (const id of parents.keys()) {
      expect(all.filter((parent) => parent === id).length).toBeLessThanOrEqual(slots.get(id));
      for (const stripe of orphan.keys()) {
        let at = id;
        for (let hops = 0; hops < parents.size && at !== 'origin'; hops++) at = parents.get(at)[stripe];
        if (at !== 'origin') expect.fail(`${id} is cut off in stripe ${stripe}`);
      }
    }
  }
});

test('a new coordinator keeps the parents that the viewers report', () => {
  const { orders, report, rounds } = rig();
  report('b', { parents: ['a', 'a', 'a', 'a'] });
  report('a', { parents: ['origin', 'origin', 'origin', 'origin'] });
  rounds(5);
  expect(orders).toEqual([]);
});

test('viewers that report one long chain do not get it', () => {
  const { parents, report, rounds } = rig();
  for (let i = 0; i < 300; i++) report(`v${i}`, { budgetMs: 1e9, parents: [i === 0 ? 'origin' : `v${i - 1}`] });
  rounds();
  const depthOf = (id) => (id === 'origin' ? 0 : 1 + depthOf(parents.get(id)[0]));
  expect(Math.max(...[...parents.keys()].map(depthOf))).toBeLessThan(130);
});

test('a pair that has failed is not assigned again', () => {
  const { parents, send, report, rounds } = rig();
  report('a');
  rounds();
  report('b');
  rounds();
  expect(parents.get('b')).toEqual(['a', 'a', 'a', 'a']);
  send('b', { kind: 'rate', parent: 'a', outcome: 'unreachable' });
  rounds();
  expect(new Set([...parents.values()].flat())).toEqual(new Set(['origin']));
});

test('offers pass only within a site and between assigned pairs (TV-6)', () => {
  const { orders, send, report, rounds } = rig('site');
  for (const [viewer, site] of ['a1', 'b1', 'c2']) report(viewer, {}, site);
  rounds();
  for (const to of ['b', 'c']) send('a', { kind: 'signal', to, signal: Uint8Array.of(1), mayEnterRing: true }, '1');
  expect(orders.filter(({ kind }) => kind === 'signal').map(({ viewer }) => viewer)).toEqual(['b']);
  expect(orders.filter(({ kind, parent }) => kind === 'assign' && parent !== 'origin')).toEqual([]);
});

test('viewers that start at once all join the ring of the first, a few at a time', () => {
  const { orders, report } = rig();
  for (const viewer of 'abcdefgh') report(viewer, { parents: [] }, 'office');
  report('a', {}, 'office');
  const contacts = orders
    .filter(({ kind }) => kind === 'contacts')
    .map(({ viewer, viewers }) => `${viewer}:${viewers}`);
  expect(contacts).toEqual(['a:', 'b:a', 'c:a', 'd:a', 'e:a']);
});

test('a viewer whose connections have all failed tries a parent again later', () => {
  const { parents, send, report, rounds } = rig();
  for (let i = 0; i < 20; i++) report(`v${i}`, { budgetMs: 6_600 });
  rounds();
  report('cut', { parents: [''], slots: 0, nat: 'open', budgetMs: 6_600 });
  for (let i = 0; i < failuresMax; i++) {
    rounds(1);
    send('cut', { kind: 'rate', parent: parents.get('cut')[0], outcome: 'unreachable' });
  }
  rounds(2);
  expect(parents.get('cut')).toEqual(['origin']);
  rounds(reviewEveryRounds);
  expect(parents.get('cut')[0]).toMatch(/^v/);
});

test('a viewer that turns out to be fast moves up', () => {
  const { parents, report, rounds } = rig();
  const slow = { slots: 2, hopMs: 500, budgetMs: 6_600 };
  for (let i = 0; i < 100; i++) report(`v${i}`, { ...slow, parents: [''] });
  rounds(30);
  const depthOf = (id) => (id === 'origin' ? 0 : 1 + depthOf(parents.get(id)[0]));
  const [deepest] = [...parents.keys()].sort((a, b) => depthOf(b) - depthOf(a));
  expect(depthOf(deepest)).toBeGreaterThan(5);
  report(deepest, { ...slow, slots: 14, hopMs: 100, parents: parents.get(deepest) });
  rounds(20);
  expect(depthOf(deepest)).toBeLessThan(4);
});
