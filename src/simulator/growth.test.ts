import { expect, test } from 'vitest';
import type { Settings } from '../management/autopilot/index.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

const timeoutMs = 20_000;

function system(seed: number, loops?: Partial<Settings>): SimulatedSystem {
  const subject = new SimulatedSystem({ seed, peers: 3, reads: 'lease', loops });
  subject.universe.runFor(4_000);
  return subject;
}

/** Writes the keys from `from` to `to`, many at a time. */
function fill(subject: SimulatedSystem, from: number, to: number): void {
  let open = 0;
  for (let i = from; i < to; i++) {
    open++;
    const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
    const key = `key ${String(i).padStart(4, '0')}`;
    subject.ask({ kind: 'put', key, value: new Uint8Array(100), ...always }, timeoutMs, () => {
      open--;
    });
  }
  subject.universe.runFor(timeoutMs, () => open === 0);
  expect(open).toBe(0);
}

function problems(subject: SimulatedSystem): readonly string[] {
  return [
    ...subject.universe.faults.map(({ fault }) => String(fault.error)),
    ...subject.log.violations,
    ...subject.gaps(),
  ];
}

test('a cell that is too large splits in the middle, and so do its parts, until each is small enough', () => {
  const subject = system(1, { cellBytesMax: 20_000, mergeBytesMax: 0 });
  fill(subject, 0, 500);
  subject.universe.runFor(60_000);
  const sizes = subject.leaders().map(({ bytes }) => bytes);
  expect(sizes.reduce((sum, bytes) => sum + bytes, 0)).toBe(500 * 108);
  expect(sizes).toHaveLength(4);
  for (const bytes of sizes) expect(bytes).toBeGreaterThan(10_000);
  expect(subject.isWhole()).toBe(true);
  expect(problems(subject)).toEqual([]);
});

test('a cell splits while peers crash, one at a time', () => {
  const subject = system(2, { cellBytesMax: 20_000, mergeBytesMax: 0 });
  fill(subject, 0, 300);
  for (let i = 0; i < 9; i++) {
    const host = subject.hosts[i % 3]!;
    subject.universe.runFor(7_500);
    subject.crash(host);
    subject.universe.runFor(2_500);
    subject.start(host);
  }
  subject.universe.runFor(30_000);
  expect(subject.cells).toBe(2);
  expect(subject.isWhole()).toBe(true);
  expect(problems(subject)).toEqual([]);
});

test('a cell with too much load splits where the load is halved, but not for a single hot key', () => {
  for (const [hot, cells] of [
    [200, 2],
    [1, 1],
  ] as const) {
    const subject = system(3, { cellCommandsMax: 100, mergeBytesMax: 0 });
    fill(subject, 0, 300);
    const stop = subject.nowMs + 100_000;
    let sent = 0;
    const ask = (): void => {
      if (subject.nowMs > stop) return;
      const key = `key ${String(100 + (sent++ % hot)).padStart(4, '0')}`;
      subject.ask({ kind: 'get', key }, timeoutMs, () => subject.after(1, ask));
    };
    ask();
    subject.universe.runFor(101_000);
    expect(subject.cells).toBe(cells);
    if (cells === 2) {
      const border = subject
        .leaders()
        .map(({ from }) => from)
        .sort()[1]!;
      expect(border > 'key 0150' && border < 'key 0250').toBe(true);
    }
    expect(problems(subject)).toEqual([]);
  }
});

test('by default a small cell does not split', () => {
  const subject = system(4);
  fill(subject, 0, 300);
  subject.universe.runFor(40_000);
  expect(subject.cells).toBe(1);
});
