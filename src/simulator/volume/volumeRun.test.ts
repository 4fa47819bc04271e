import { expect, test } from 'vitest';
import { withoutStandby } from '../../apps/hosting/index.ts';
import { dirtyStamp } from '../../apps/volume/index.ts';
import { isDamaged, isLost, isMetadata } from './damage.ts';
import { geometry, sectorCount, sectorsOf } from './medium.ts';
import { VolumeRun } from './volumeRun.ts';

/** A run whose faults the test chooses. The checks of the scenario still throw. */
class Story extends VolumeRun {
  slowShare = 0;
  flushedMs = 0;
  longestStallMs = 0;
  operations = [];
  repairs = [];
  hasReadDamage = false;
  lastRead;

  constructor(peers) {
    super('volume', { seed: 1, peers }, {});
    for (const machine of this.machines) machine.start();

    this.run(15);
    this.longestStallMs = 0;
  }

  run(seconds) {
    const before = this.commits;
    this.universe.runFor(seconds * 1_000);

    return this.commits - before;
  }

  stop(peer) {
    this.machineOf(peer).boot = undefined;
  }

  onFlush(mount) {
    super.onFlush(mount);
    this.longestStallMs = Math.max(this.longestStallMs, this.universe.nowMs - this.flushedMs);
    this.flushedMs = this.universe.nowMs;
  }

  onOperation(peer, operation) {
    super.onOperation(peer, operation);
    this.operations.push({ peer, ...operation });
  }

  onDamage(peer, extent) {
    this.repairs.push([peer, extent]);
  }

  /** Changes a sector on an idle disk, and returns its number. */
  damage(peer) {
    const disk = this.diskOf(peer);
    const sector = disk.durable.image.findIndex(Boolean);
    disk.durable.image[sector]++;
    disk.losePower();

    return sector;
  }

  /** Damages all metadata that a copy has. */
  damageMetadata(peer, hasChecksums) {
    const { image } = this.diskOf(peer).current;
    this.damageSectors(
      peer,
      [...image.keys()].filter((one) => isMetadata(one) && image[one] !== 0),
      hasChecksums,
    );
  }

  /** Ends the writes, and damages the content of files in the dirty regions. No check of the file system finds that. */
  damageLastWrites(peer) {
    this.serverOf(this.record.primary).step = () => undefined;
    this.run(3);

    const { image, stamps } = this.diskOf(peer).current;
    const dirty = [...stamps.keys()].filter((region) => stamps.get(region) === dirtyStamp);
    const sectors = dirty.flatMap((region) => sectorsOf(region, geometry.regionBytes));
    this.damageSectors(
      peer,
      sectors.filter((one) => !isMetadata(one) && image[one] !== 0),
      true,
    );
  }

  restart(peers) {
    for (const peer of peers) this.stop(peer);
    for (const peer of peers) this.machineOf(peer).start();
  }

  onRead(record, found) {
    super.onRead(record, found);
    this.lastRead = found;
    this.hasReadDamage ||= found.some(isDamaged);
  }

  get damagedPeers() {
    return this.record.copies.filter((peer) => this.diskOf(peer).current.image.some(isDamaged));
  }

  /** Ends the writes, and waits until all regions have stamps. */
  rest() {
    this.serverOf(this.record.primary).step = () => undefined;
    this.run(25);
    this.operations = [];
  }
}

// Seed 1051 found a mount without a flush, after a move that was given up. The next two found a failed primary
// that got the patience of a planned move. Seed 735 found a new copy that did not save what it lost to damage.
// The last found a repair after a forced takeover that reached a good copy as an ordinary write.
test.each([
  [1, 3],
  [1051, 2],
  [7311580, 2],
  [7311880, 2],
  [735, 2],
  [4820801, 2],
])('seed %i keeps all invariants with %i peers', (seed, peers) => {
  const run = new VolumeRun('volume', { seed, peers }, {});
  run.improvise();

  expect(run.report().violations).toEqual([]);
});

test('one peer flushes alone, also after a power loss', () => {
  const story = new Story(1);
  story.stop('p1');
  story.machineOf('p1').start();

  expect(story.run(5)).toBeGreaterThan(0);
  expect(story.record).toMatchObject({ term: 1, isAlone: true });
});

test.each([2, 3])('with %i peers a standby that is cut off stalls flushes for less than 10 s', (peers) => {
  const story = new Story(peers);
  const { primary, sync } = story.record;
  story.machineOf(sync).cutFrom.add(primary);
  story.run(15);

  expect(story.run(5)).toBeGreaterThan(0);
  expect(story.longestStallMs).toBeLessThan(10_000);
  expect(story.record).toMatchObject({ primary, isAlone: peers === 2 });
});

test('with three machines, flushes wait until one of two standbys is back (PG-21)', () => {
  const story = new Story(3);
  const { primary, sync, copies } = story.record;
  const third = copies.find((peer) => peer !== primary && peer !== sync);
  for (const peer of [sync, third]) story.stop(peer);
  story.run(1);

  expect(story.run(90)).toBe(0);
  expect(story.record).toMatchObject({ sync, isAlone: false, isStalled: true });

  story.machineOf(third).start();
  expect(story.run(10)).toBeGreaterThan(0);
  expect(story.record.isStalled).toBeUndefined();
});

test('an exposed volume waits for its machine, and a forced takeover keeps what it replaces (VOL-6)', () => {
  const story = new Story(2);
  const { primary, sync } = story.record;
  story.stop(sync);
  story.run(20);
  story.rest();

  story.stop(primary);
  story.machineOf(sync).start();
  expect(story.run(60)).toBe(0);
  expect(story.record).toMatchObject({ primary, isWaiting: true });

  story.forceTakeover(sync);
  expect(story.run(10)).toBeGreaterThan(0);
  story.rest();

  const { durable } = story.diskOf(primary);
  const givenUp = durable.image.slice();
  story.machineOf(primary).start();
  story.run(15);

  expect(durable.image).toEqual(story.diskOf(sync).durable.image);
  expect(durable.image).not.toEqual(givenUp);
  expect(durable.image.map((value, sector) => durable.aside.get(sector) ?? value)).toEqual(givenUp);
});

test('returning copies get only the extents that differ, one copy after the other', () => {
  const story = new Story(3);
  const { primary, copies } = story.record;
  const others = copies.filter((peer) => peer !== primary);
  for (const peer of others) story.stop(peer);
  story.replaceRecord(withoutStandby(story.record));
  story.run(12);
  story.rest();

  for (const peer of others) story.diskOf(peer).losePower();
  const contentOf = (peer, extent) =>
    String(sectorsOf(extent, geometry.extentBytes).map((sector) => story.diskOf(peer).durable.image[sector]));
  const extents = Array.from({ length: sectorCount / 2 }, (_, i) => i);
  const differing = others.map((peer) => extents.filter((one) => contentOf(peer, one) !== contentOf(primary, one)));

  for (const peer of others) story.machineOf(peer).start();
  story.run(15);

  const writes = story.operations.filter(({ kind }) => kind === 'write');
  const sentTo = (peer) => writes.filter((one) => one.peer === peer).map(({ change }) => change.offset / change.length);
  expect(others.map(sentTo)).toEqual(differing);
  expect(writes.filter(({ peer }, i) => peer !== writes[i - 1]?.peer)).toHaveLength(2);
});

test('a planned move is given up if the standby is cut off', () => {
  const story = new Story(3);
  const { primary, sync } = story.record;
  story.machineOf(sync).cutFrom.add(primary);
  story.run(1);
  story.replaceRecord({ ...story.record, preferred: sync, isMoving: true });
  story.run(15);

  expect(story.run(5)).toBeGreaterThan(0);
  expect(story.record).toMatchObject({ primary, isMoving: false });
});

test('the named standby takes over from a primary whose disk hangs', () => {
  const story = new Story(3);
  const { primary, sync } = story.record;
  story.diskOf(primary).isBroken = true;
  story.run(50);

  expect(story.run(5)).toBeGreaterThan(0);
  expect(story.record.primary).toBe(sync);
});

test.each(['primary', 'sync'])('a damaged %s is repaired from the two other copies (VOL-7)', (role) => {
  const story = new Story(3);
  const peer = story.record[role];
  story.rest();

  const { image } = story.diskOf(peer).durable;
  const whole = image.slice();
  const sector = story.damage(peer);
  story.run(40);

  expect(image).toEqual(whole);
  expect(story.repairs).toEqual([[peer, Math.floor(sector / 2)]]);
});

test('after a repair, all other regions are compared without pauses (VOL-7)', () => {
  const story = new Story(3);
  const { sync } = story.record;
  story.rest();

  const { image } = story.diskOf(sync).current;
  const written = [...image.keys()].filter((one) => image[one] !== 0);
  story.damageSectors(sync, written, true);
  while (story.repairs.length === 0) story.run(0.25);

  // An ordinary round takes 16 s.
  story.run(5);
  expect(story.damagedPeers).toEqual([]);
});

test('of two copies that differ neither is overwritten, and the primary says so (VOL-7)', () => {
  const story = new Story(2);
  story.serverOf(story.record.sync).step = () => undefined;
  story.rest();
  story.run(30);

  const { id, primary } = story.record;
  story.damage(primary);
  story.run(40);

  expect(story.operations.filter(({ kind }) => kind === 'write')).toEqual([]);
  expect(story.serverOf(primary).report().volumes[id].isDisputed).toBe(true);
});

test('a standby that takes over gets its damaged sectors from the third copy (VOL-12)', () => {
  const story = new Story(3);
  const { primary, sync } = story.record;
  story.rest();
  story.stop(primary);
  story.damageMetadata(sync, true);

  expect(story.run(15)).toBeGreaterThan(0);
  expect(story.damagedPeers).toEqual([]);
});

test.each([
  [2, true],
  [2, false],
  [3, false],
])(
  'with %i peers and checksums %s, a damaged successor waits for the former primary (VOL-16)',
  (peers, hasChecksums) => {
    const story = new Story(peers);
    const { primary, sync } = story.record;
    story.stop(primary);
    story.run(1);
    story.damageMetadata(sync, hasChecksums);

    expect(story.run(30)).toBe(0);
    expect(story.damagedPeers).toEqual([sync]);

    story.machineOf(primary).start();
    expect(story.run(15)).toBeGreaterThan(0);
    expect(story.record.primary).toBe(hasChecksums ? sync : primary);
    expect(story.damagedPeers).toEqual([]);
  },
);

test.each([1, 3])('with %i peers, a sector that no copy has stays marked as lost (VOL-23)', (peers) => {
  const story = new Story(peers);
  const { primary, copies } = story.record;
  story.rest();

  const imageOn = (peer) => story.diskOf(peer).current.image;
  const sector = imageOn(primary).findLastIndex((value, one) => value !== 0 && !isMetadata(one));
  for (const peer of copies) story.damageSectors(peer, [sector], true);

  // A comparison finds it, or the next mount does.
  story.run(40);
  if (peers > 1) expect(copies.map((peer) => isLost(imageOn(peer)[sector]))).toEqual([true, true, true]);

  for (let restarts = 0; restarts < 2; restarts++) {
    story.lastRead = undefined;
    story.restart(copies);
    story.universe.runFor(60_000, () => story.lastRead !== undefined);

    expect(isLost(story.lastRead[sector])).toBe(true);
  }
});

test('no write waits for a silent third copy, which catches up afterwards', () => {
  const story = new Story(3);
  const { id, primary, sync, copies } = story.record;
  const third = story.machineOf(copies.find((peer) => peer !== primary && peer !== sync));
  const writesIn = (seconds) => {
    story.operations = [];
    story.run(seconds);
    return story.operations.filter(({ peer, kind }) => peer === primary && kind === 'write').length;
  };

  third.cutFrom.add(primary);
  story.run(2);
  expect(writesIn(0.7)).toBeGreaterThan(4);

  story.run(5);
  third.cutFrom.clear();
  story.run(10);
  expect(story.serverOf(primary).report().volumes[id].standbys).toContain(third.name);
});

test.each(['primary', 'sync'])('an outvoted %s keeps the extents of a region together (VOL-15)', (role) => {
  const story = new Story(3);
  story.rest();

  const disk = story.diskOf(story.record[role]);
  const first = story.damage(story.record[role]);
  const inNeighbourExtent = first ^ 2;
  disk.durable.image[inNeighbourExtent]++;
  disk.losePower();
  story.run(40);

  expect(story.repairs).toHaveLength(2);
  expect(story.operations.filter(({ kind }) => kind === 'retireSaved')).toHaveLength(1);
});

test.each([
  [2, 'primary', 'primary'],
  [3, 'primary', 'primary'],
  [3, 'primary', 'copies'],
  [2, 'sync', 'primary'],
  [3, 'sync', 'copies'],
])(
  'with %i peers, damage to the last writes of the %s ends with a restart of the %s (VOL-18)',
  (peers, role, restarted) => {
    const story = new Story(peers);
    const before = story.record;
    story.damageLastWrites(before[role]);
    expect(story.damagedPeers).toEqual([before[role]]);

    story.restart([before[restarted]].flat());

    expect(story.run(15)).toBeGreaterThan(0);
    expect(story.record.term).toBe(before.term);
    expect(story.hasReadDamage).toBe(false);
    expect(story.damagedPeers).toEqual([]);
  },
);

test('a primary that restarts goes on without its lost standby (VOL-18)', () => {
  const story = new Story(3);
  story.stop(story.record.sync);
  story.restart([story.record.primary]);

  expect(story.run(15)).toBeGreaterThan(0);
});
