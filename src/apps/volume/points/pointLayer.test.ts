import { describe, expect, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { applyTo } from '../geometry.ts';
import { wholeRangeOf } from './pointArea.ts';
import { PointLayer } from './pointLayer.ts';

const sectorBytes = 512;
const lostMark = Buffer.alloc(sectorBytes, 'lost');
const volumeBytes = 32 * 1024;
const geometry = { sectorBytes, extentBytes: 1024, regionBytes: 4096, offset: volumeBytes };

/** Its calls end in their order, one in each step. A power loss keeps any of the sectors since the last flush. */
class ModelDevice {
  durable;
  present;
  flushes = 0;
  #unflushed = [];
  #calls = [];

  constructor(durable, random) {
    this.durable = durable;
    this.present = durable.slice();
    this.random = random;
  }

  isBlank(region) {
    const bytes = this.present.subarray(region * geometry.regionBytes, (region + 1) * geometry.regionBytes);
    return bytes.every((byte) => byte === 0);
  }

  hasLostSector(bytes) {
    return Buffer.from(bytes).includes(lostMark);
  }

  read({ offset, length }, done) {
    const bytes = this.present.slice(offset, offset + length);
    this.#calls.push(() => done(bytes));
  }

  write(change, done) {
    applyTo(this.present, 0, change);
    for (let at = change.offset; at < change.offset + change.length; at += sectorBytes)
      this.#unflushed.push({ at, bytes: this.present.slice(at, at + sectorBytes) });

    this.#calls.push(done);
  }

  flush(done) {
    const covered = new Set(this.#unflushed);
    this.flushes++;

    this.#calls.push(() => {
      for (const { at, bytes } of this.#unflushed.filter((one) => covered.has(one))) this.durable.set(bytes, at);
      this.#unflushed = this.#unflushed.filter((one) => !covered.has(one));
      done();
    });
  }

  step(count = Infinity) {
    for (let i = 0; i < count && this.#calls.length > 0; i++) this.#calls.shift()();
  }

  afterPowerLoss() {
    for (const { at, bytes } of this.#unflushed) if (this.random.chance(0.5)) this.durable.set(bytes, at);

    return new ModelDevice(this.durable, this.random);
  }
}

class Rig {
  /** By id: the content of the volume when the point was taken. */
  expected = new Map();

  constructor(seed, slotsMax = 256, wrap = (device) => device) {
    this.random = new Random(seed);
    this.area = { ...geometry, slotsMax };
    this.wrap = wrap;
    this.device = new ModelDevice(new Uint8Array(volumeBytes + wholeRangeOf(this.area).length), this.random);
    this.open();
  }

  open() {
    this.layer = this.call((done) => PointLayer.open(this.wrap(this.device), this.area, done));
    const { reverting } = this.layer;
    if (reverting !== undefined) this.call((done) => this.layer.revertTo(reverting, done));

    this.content = this.device.present.slice(0, volumeBytes);
    if (reverting !== undefined) expectSame(this.content, this.expected.get(reverting));
    this.layer.remove([]);
  }

  call(begin) {
    const results = [];
    begin((result) => results.push(result));
    this.device.step();

    expect(results).toHaveLength(1);
    return results[0];
  }

  write() {
    const { random } = this;
    const offset = sectorBytes * random.below(volumeBytes / sectorBytes);
    const isDiscard = random.chance(0.2);
    const length = Math.min(volumeBytes - offset, sectorBytes * random.between(1, isDiscard ? 30 : 5));
    const change = {
      offset,
      length,
      bytes: isDiscard ? undefined : new Uint8Array(length).fill(random.between(1, 255)),
    };

    // A file system waits for its discards.
    applyTo(this.content, 0, change);
    if (isDiscard) this.call((done) => this.layer.write(change, done));
    else this.layer.write(change, () => undefined);
  }

  take() {
    const id = this.random.hex(8);
    this.expected.set(id, this.content.slice());
    this.layer.take(id, (release) => release());

    return id;
  }

  losePower() {
    this.device = this.device.afterPowerLoss();
    this.open();
  }

  revert() {
    this.device.step();
    if (this.layer.points.length === 0) return;

    const id = this.random.pick(this.layer.points);
    this.layer.revertTo(id, () => undefined);
    this.content = this.expected.get(id).slice();

    const isInterrupted = this.random.chance(0.5);
    this.device.step(isInterrupted ? this.random.below(60) : Infinity);
    if (isInterrupted) this.losePower();
  }

  check() {
    const whole = { offset: 0, length: volumeBytes };
    expectSame(
      this.call((done) => this.layer.read(whole, done)),
      this.content,
    );

    for (const id of this.layer.points)
      expectSame(
        this.call((done) => this.layer.viewOf(id).read(whole, done)),
        this.expected.get(id),
      );
  }

  run() {
    const { random } = this;
    const steps = [
      ...Array(8).fill(() => this.write()),
      () => this.layer.points.length < 5 && this.take(),
      () => this.layer.remove(this.layer.points.filter(() => random.chance(0.2))),
      () => this.layer.flush(() => undefined),
      () => this.losePower(),
      () => this.revert(),
      () => this.check(),
    ];

    for (let i = 0; i < 150; i++) {
      random.pick(steps)();
      this.device.step(random.below(8));
    }

    this.check();
    return this;
  }
}

function expectSame(actual, expected) {
  if (Buffer.compare(actual, expected) !== 0) throw new Error('VOL-21: the content differs');
}

const seeds = Array.from({ length: 40 }, (_, i) => i + 1);

describe.each([256, 70])('with %i slots', (slotsMax) => {
  test('VOL-21, VOL-22: points keep their content through writes, removals, returns and power losses', () => {
    for (const seed of seeds) {
      const { layer, device, area } = new Rig(seed, slotsMax).run();
      layer.remove(layer.points);
      device.step();

      const table = device.present.subarray(area.offset + area.regionBytes, area.offset + 2 * area.regionBytes);
      expect(
        table.every((byte) => byte === 0),
        `seed ${seed}`,
      ).toBe(true);
    }
  });
});

test('the check finds a layer whose flushes have no effect', () => {
  const withoutFlushes = (device) => ({
    isBlank: (region) => device.isBlank(region),
    hasLostSector: (bytes) => device.hasLostSector(bytes),
    read: (range, done) => device.read(range, done),
    write: (change, done) => device.write(change, done),
    flush: (done) => (device.random.chance(0.3) ? device.write({ offset: 0, length: 0 }, done) : device.flush(done)),
  });

  expect(() => {
    for (const seed of seeds) new Rig(seed, 256, withoutFlushes).run();
  }).toThrow('VOL-21');
});

test('a point copies nothing, and an extent is copied once however many points there are', () => {
  const rig = new Rig(1);
  const write = (offset) =>
    rig.call((done) => rig.layer.write({ offset, length: 512, bytes: new Uint8Array(512).fill(1) }, done));
  for (let offset = 0; offset < volumeBytes; offset += 512) write(offset);

  const ids = [rig.take(), rig.take(), rig.take()];
  rig.device.step();
  expect(Object.values(rig.layer.bytes)).toEqual([0, 0, 0]);

  write(2048);
  const { flushes } = rig.device;
  write(2560);
  expect(rig.layer.bytes).toEqual({ [ids[0]]: 0, [ids[1]]: 0, [ids[2]]: 1024 });
  expect(rig.device.flushes).toBe(flushes);
});

test('POINT-1: no flush returns between a point and its release', () => {
  const rig = new Rig(1);
  const release = rig.call((done) => rig.layer.take('a', done));
  let isFlushed = false;

  rig.layer.write({ offset: 0, length: 512, bytes: new Uint8Array(512).fill(1) }, () => undefined);
  rig.layer.flush(() => void (isFlushed = true));
  rig.device.step();
  expect(isFlushed).toBe(false);

  release();
  rig.device.step();
  expect(isFlushed).toBe(true);
});

test.each([
  ['a damaged header', new Uint8Array(16).fill(7), 0],
  ['a lost sector of the table', lostMark, geometry.regionBytes],
])('%s costs the points, and later ones use none of their entries', (_, bytes, at) => {
  const rig = new Rig(3);
  for (let i = 0; i < 40; i++) (i === 20 ? rig.take : rig.write).call(rig);
  rig.call((done) => rig.layer.flush(done));

  rig.device.durable.set(bytes, volumeBytes + at);
  rig.losePower();
  expect(rig.layer.points).toEqual([]);

  rig.take();
  rig.device.step();
  rig.losePower();
  rig.check();
});
