import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { applyTo, blankStamp, dirtyStamp, newHeader, rangeOf } from '../../../volume/index.ts';
import { geometry, sectorBytes } from '../limits.ts';
import { CopyFiles, setAsideIfIncomplete } from './copyFiles.ts';
import { FileDisk } from './fileDisk.ts';

const whole = { offset: 0, length: 320 * sectorBytes };
const read = (device, range) => new Promise((resolve) => device.read(range, resolve));
const filled = (range, value) => ({ ...range, bytes: Buffer.alloc(range.length, value) });

function newBase() {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-blocks-'));
  onTestFinished(() => rmSync(stores, { recursive: true }));

  return join(stores, 'shop.web.1');
}

/** Opens a copy, applies operations durably, and returns what the next start finds. */
async function storedAfter(base, operations) {
  const disk = new FileDisk(await CopyFiles.open(base), () => undefined);
  for (const operation of [...operations, { kind: 'sync' }]) disk.apply(operation);
  const [firstByte] = await read(disk, whole);
  await disk.close();

  const files = await CopyFiles.open(base);
  onTestFinished(() => files.close());
  return { ...files.stored, firstByte };
}

const anyCall = fc.record({
  kind: fc.constantFrom('write', 'write', 'write', 'read', 'read', 'discard'),
  isOfSnapshot: fc.boolean(),
  offset: fc.nat(24).map((n) => 8 * n * sectorBytes),
  length: fc.constantFrom(1, 8, 16, 128).map((n) => n * sectorBytes),
});

test('calls that overlap act in their order, and a snapshot has a history of its own (VOL-8)', async () => {
  const check = async (calls) => {
    const disk = new FileDisk(await CopyFiles.open(newBase()), () => undefined);
    const first = filled({ offset: 0, length: 100 * sectorBytes }, 255);
    disk.apply({ kind: 'write', change: first });

    const snapshot = await disk.takeSnapshot(disk);
    const models = new Map(
      [disk, snapshot].map((device) => [device, Buffer.alloc(whole.length).fill(255, 0, first.length)]),
    );
    const lastReads = [true, false].map((isOfSnapshot) => ({ kind: 'read', isOfSnapshot, ...whole }));
    const results = [];

    for (const [i, { kind, isOfSnapshot, ...range }] of [...calls, ...lastReads].entries()) {
      const device = isOfSnapshot ? snapshot : disk;
      const model = models.get(device);

      if (kind === 'read') {
        const expected = Buffer.from(model.subarray(range.offset, range.offset + range.length));
        results.push(read(device, range).then((bytes) => expected.equals(bytes)));
        continue;
      }

      const change = kind === 'write' ? filled(range, i + 1) : range;
      applyTo(model, 0, change);
      if (isOfSnapshot) snapshot.write(change, () => undefined);
      else disk.apply({ kind: 'write', change });
    }

    expect(await Promise.all(results)).not.toContain(false);
    await disk.close();
  };

  await fc.assert(fc.property(fc.array(anyCall, { minLength: 30 }), check), { seed: 1, numRuns: 15 });
});

test('the header, the stamps and the saved extents outlast their process', async () => {
  const base = newBase();
  const header = { lineage: 'abc', phase: 'repairing' };
  const stamps = new Map([
    [0, dirtyStamp],
    [2_000_000, '0123456789abcdef'],
  ]);
  const write = (value) => ({ kind: 'write', change: filled(rangeOf(0, geometry.extentBytes), value) });

  const stored = await storedAfter(base, [
    { kind: 'header', header },
    ...[...stamps, [7, dirtyStamp], [7, blankStamp]].map(([region, stamp]) => ({ kind: 'stamp', region, stamp })),
    ...[write(1), { kind: 'save', extent: 0 }, { kind: 'markSaved', extent: 0 }, write(2)],
  ]);
  expect(stored).toEqual({ header, stamps, saved: new Set([0]), firstByte: 2 });

  const restored = await storedAfter(base, [{ kind: 'restore', extent: 0 }, { kind: 'setSavedAside' }]);
  expect(restored).toEqual({ header, stamps, saved: new Set(), firstByte: 1 });
  expect(readdirSync(join(base, '../replaced'))).toEqual([expect.stringMatching(/^\d+\.shop\.web\.1$/)]);

  rmSync(join(base, 'blocks/image'));
  expect(await storedAfter(base, [])).toEqual({ header: newHeader, stamps: new Map(), saved: new Set(), firstByte: 0 });
});

const secondSector = filled(rangeOf(1, sectorBytes), 7);
const stamp = (value) => ({ kind: 'stamp', region: 0, stamp: value });
const written = [
  { kind: 'header', header: { lineage: 'abc', phase: 'whole' } },
  stamp(dirtyStamp),
  { kind: 'write', change: secondSector },
];
const damageOn = (disk) => new Promise((resolve) => disk.read(whole, (_bytes, damaged) => resolve(damaged)));

function flipByte(path, offset) {
  const bytes = readFileSync(path);
  bytes[offset] ^= 1;
  writeFileSync(path, bytes, { flush: true });
}

async function opened(base) {
  const disk = new FileDisk(await CopyFiles.open(base), () => undefined);
  onTestFinished(() => disk.close());

  return disk;
}

test('a damaged sector is found after a restart, and its recovery undoes no later write (VOL-12)', async () => {
  const base = newBase();
  await storedAfter(base, [...written, stamp('0123456789abcdef')]);
  flipByte(join(base, 'blocks/image'), sectorBytes);

  const disk = await opened(base);
  const damaged = await damageOn(disk);
  expect(damaged).toMatchObject([rangeOf(1, sectorBytes)]);

  const recovery = { kind: 'recover', sector: damaged[0], bytes: secondSector.bytes };
  disk.apply(recovery);
  expect(await damageOn(disk)).toEqual([]);

  for (const one of [stamp(dirtyStamp), { kind: 'write', change: filled(secondSector, 8) }, recovery]) disk.apply(one);
  expect((await read(disk, secondSector))[0]).toBe(8);
});

test.each([
  ['a program without checksums has written', { image: sectorBytes, stamps: 512 }, []],
  ['the checksums are damaged', { checksums: 4 }, []],
  ['the process has ended during a write', { image: sectorBytes }, [stamp(dirtyStamp)]],
])('no sector counts as damaged after %s', async (_case, changedBytes, operations) => {
  const base = newBase();
  await storedAfter(base, [...written, stamp('0123456789abcdef'), { kind: 'sync' }, ...operations]);
  for (const [name, offset] of Object.entries(changedBytes)) flipByte(join(base, 'blocks', name), offset);

  expect(await damageOn(await opened(base))).toEqual([]);
});

test('an image that has shrunk confirms no write, and is set aside (VOL-17)', async () => {
  const base = newBase();
  await storedAfter(base, written);
  expect(setAsideIfIncomplete(base)).toBeUndefined();

  const disk = await opened(base);
  truncateSync(join(base, 'blocks/image'));
  disk.apply({ ...stamp(dirtyStamp), region: 5 });
  disk.apply({ kind: 'write', change: filled({ offset: 5 * geometry.regionBytes, length: sectorBytes }, 1) });

  await expect.poll(() => disk.failure?.message).toBe('its image has shrunk');
  expect(readdirSync(setAsideIfIncomplete(base))).toContain('image');
});

test('a region with data whose stamp is lost becomes dirty (VOL-3)', async () => {
  const base = newBase();
  const writeTo = (region, value) => [
    { ...stamp(dirtyStamp), region },
    { kind: 'write', change: filled({ offset: (region + 0.5) * geometry.regionBytes, length: sectorBytes }, value) },
  ];
  await storedAfter(base, [...written, ...writeTo(1, 0), ...writeTo(2_000, 1)]);
  truncateSync(join(base, 'blocks/stamps'), 512);

  const disk = await opened(base);
  expect(Object.fromEntries(disk.stored.stamps)).toEqual({ 0: dirtyStamp, 2000: dirtyStamp });
  expect(await damageOn(disk)).toEqual([]);
});

test('a copy without checksums has them for good once all its regions were compared', async () => {
  const base = newBase();
  await storedAfter(base, [...written, stamp('0123456789abcdef')]);
  rmSync(join(base, 'blocks/checksums'));

  const files = await CopyFiles.open(base);
  for (const operation of [written[0], { kind: 'sync' }]) await files.execute(operation);
  expect(files.hasChecksums).toBe(false);

  const region = rangeOf(0, geometry.regionBytes);
  await files.checksums.verify(region, await files.image.read(region));
  await files.execute({ kind: 'sync' });
  files.close();

  const restarted = await CopyFiles.open(base);
  restarted.close();
  expect(restarted.hasChecksums).toBe(true);
});

test('a snapshot returns no damaged sector that it has preserved (VOL-12)', async () => {
  const base = newBase();
  await storedAfter(base, [...written, stamp('0123456789abcdef')]);
  flipByte(join(base, 'blocks/image'), sectorBytes);

  const disk = await opened(base);
  const snapshot = await disk.takeSnapshot(disk);
  await snapshot.preserve(secondSector);

  const [sector] = await damageOn(disk);
  disk.apply({ kind: 'recover', sector, bytes: secondSector.bytes });
  expect((await read(snapshot, secondSector))[0]).toBe(7);

  const ended = new Promise((resolve) => {
    snapshot.onClose = resolve;
  });
  disk.apply({ kind: 'write', change: filled(secondSector, 8) });
  expect(await Promise.race([read(snapshot, secondSector), ended])).toBe('one of its sectors is damaged');
});
