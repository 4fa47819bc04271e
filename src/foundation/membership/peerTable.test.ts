import { expect, test } from 'vitest';
import { Digests } from './digests.ts';
import { peersMax } from './limits.ts';
import type { PeerInfo } from './membership.ts';
import { PeerTable } from './peerTable.ts';

function peer(name: string, change: Partial<PeerInfo> = {}): PeerInfo {
  const addresses = { address: `${name}:7000`, redis: '', http: '', zone: '', host: '' };
  return {
    id: name,
    name,
    ...addresses,
    seat: name,
    status: 'alive',
    revision: 1,
    generation: 10,
    cut: 0,
    ...change,
  };
}

function table(): PeerTable {
  const made = new PeerTable(peer('a', { generation: 1 }), new Digests());
  made.accept(peer('b', { generation: 2 }));
  made.accept(peer('c', { generation: 3 }));
  return made;
}

test('MEM-3: a removed generation stays removed, whatever it published meanwhile and in whatever order that arrives', () => {
  const cut = peer('b', { generation: 2, status: 'dead', cut: 1 });
  const later = peer('b', { generation: 2, revision: 5 });
  for (const order of [
    [cut, later],
    [later, cut],
  ]) {
    const made = table();
    for (const info of order) made.accept(info);
    expect(made.get('b')).toMatchObject({ status: 'dead', cut: 1, revision: 5 });
    expect(made.electors()).toEqual([1, 3]);
  }
});

test('a removed peer is present again with a new generation, and is a new voter', () => {
  const made = table();
  const before = made.electorate;
  made.cutOut([2], 1);
  const without = made.electorate;
  expect(made.accept(peer('b', { generation: 7, revision: 2 }))).toBe(true);
  expect(made.get('b')).toMatchObject({ status: 'alive', cut: 0 });
  expect(made.electors()).toEqual([1, 3, 7]);
  expect(new Set([before, without, made.electorate].map(({ high }) => high)).size).toBe(3);
  expect(made.number).toBe(1);
});

test('a peer marked dead locally shows as dead, still votes, and comes back with a new revision', () => {
  const made = table();
  made.markDead(2, 0);
  expect(made.view('s').peers.map(({ status }) => status)).toEqual(['alive', 'dead', 'alive']);
  expect(made.electors()).toEqual([1, 2, 3]);
  made.accept(peer('b', { generation: 2, revision: 2 }));
  expect(made.view('s').peers.every(({ status }) => status === 'alive')).toBe(true);
});

test('tables with the same information have the same digests and voters, in whatever order it arrived', () => {
  const infos = [
    peer('b', { generation: 2 }),
    peer('c', { generation: 3, revision: 4 }),
    peer('b', { generation: 9, revision: 2 }),
  ];
  const one = new Digests();
  const two = new Digests();
  const left = new PeerTable(peer('a', { generation: 1 }), one);
  const right = new PeerTable(peer('a', { generation: 1 }), two);
  for (const info of infos) left.accept(info);
  for (const info of infos.toReversed()) right.accept(info);
  expect(two.digests).toEqual(one.digests);
  expect(right.electorate).toEqual(left.electorate);
});

test('a full table drops peers that left or were removed to make room, and does not take them back from other peers', () => {
  const gone = Array.from({ length: 6 }, (_, i) =>
    peer(`gone${i}`, { generation: 100 + i, ...(i < 3 ? { status: 'left' } : { status: 'dead', cut: i }) }),
  );
  const alive = Array.from({ length: peersMax - 4 }, (_, i) => peer(`p${i}`, { generation: 1000 + i }));
  const one = new Digests();
  const two = new Digests();
  const [left, right] = [one, two].map((digests) => new PeerTable(peer('a', { generation: 1 }), digests));
  for (const info of [...gone, ...alive]) expect(left!.accept(info) || info.status === 'left').toBe(true);
  for (const info of [...alive, ...gone.toReversed()]) right!.accept(info);
  expect(left!.all().filter(({ status }) => status !== 'alive')).toHaveLength(3);
  expect(left!.all().map(({ id }) => id)).toEqual(right!.all().map(({ id }) => id));
  expect(two.digests).toEqual(one.digests);
  for (const info of gone.slice(0, 3)) expect(left!.accept(info)).toBe(false);

  for (const name of ['x', 'y', 'z']) {
    expect(left!.hasRoomFor(peer(name))).toBe(true);
    expect(left!.accept(peer(name, { generation: name.charCodeAt(0) }))).toBe(true);
  }
  expect(left!.get('gone5')).toBeUndefined();
  expect([left!.size, left!.hasRoomFor(peer('late')), left!.accept(peer('late'))]).toEqual([peersMax, false, false]);
  expect([left!.hasRoomFor(peer('x')), left!.accept(peer('x', { generation: 120, revision: 2 }))]).toEqual([
    true,
    true,
  ]);
});
