import { expect, test } from 'vitest';
import { bytesOfText } from '../foundation/base/index.ts';
import type { SimulatedHost } from '../foundation/world/simulated/index.ts';
import type { CellReport } from '../store/cell/index.ts';
import type { Command } from '../store/command/index.ts';
import { injectFault } from './faults/faultInjector.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

const scrubEveryMs = 2_000;
const keys = 300;

/** A system with continuous writes, whose leader compares the rows of the members. */
function system(seed: number): SimulatedSystem {
  const subject = new SimulatedSystem({ seed, peers: 3, reads: 'lease', scrubEveryMs });
  subject.universe.runFor(4_000);
  for (let i = 0; i < keys; i++) subject.ask(put(`key ${i}`, `value ${i}`), 5_000, () => undefined);
  subject.universe.runFor(1_000);
  let count = 0;
  const write = (): void => {
    subject.ask(put(`busy ${count % 7}`, String(count++)), 5_000, () => subject.after(10, write));
  };
  write();
  return subject;
}

function put(key: string, value: string): Command {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: bytesOfText(value), ...always };
}

function leader(subject: SimulatedSystem): CellReport | undefined {
  return subject.leaderReport();
}

function hostOf(subject: SimulatedSystem, isLeader: boolean): SimulatedHost {
  const name = leader(subject)!.leader.split('#')[0];
  return subject.hosts.find((host) => (host.name === name) === isLeader)!;
}

/** The rows of keys that are not written any more, on each disk. */
function rows(subject: SimulatedSystem): string[] {
  return subject.hosts.map(({ disk }) => {
    const found: string[] = [];
    for (const slot of ['', '~']) {
      const page = disk.engine.scan({ from: `${slot}dkey`, to: `${slot}dkez` }, { rowsMax: 1_000, bytesMax: 1e6 });
      if (page !== 'damaged') for (const { key, value } of page.rows) found.push(`${key.replace('~', '')} ${value}`);
    }
    return found.join('\n');
  });
}

function problems(subject: SimulatedSystem): readonly string[] {
  return [
    ...subject.universe.faults.map(({ fault }) => String((fault.error as Error).stack)),
    ...subject.log.violations,
  ];
}

test.each([1, 2, 3])('equal members are found to be equal under load, seed %i', (seed) => {
  const subject = system(seed);
  subject.universe.runFor(15_000);
  const { scrubs, differences } = leader(subject)!.counters;
  expect(scrubs).toBeGreaterThanOrEqual(3);
  expect(differences).toBe(0);
  expect(problems(subject)).toEqual([]);
});

test.each([
  [11, 'another', false],
  [12, 'missing', false],
  [13, 'another', true],
  [14, 'missing', true],
] as const)(
  'a row that changed on one disk is repaired from the others, seed %i: %s, on the disk of the leader: %s',
  (seed, what, isLeader) => {
    const subject = system(seed);
    subject.universe.runFor(6_000);
    const hurt = hostOf(subject, isLeader);
    const sound = rows(subject)[0]!;
    expect(rows(subject)).toEqual([sound, sound, sound]);
    const row = hurt.disk.engine.scan({ from: 'dkey 7', to: 'dkey 8' }, { rowsMax: 1, bytesMax: 1e6 });
    const slot = row !== 'damaged' && row.rows.length > 0 ? '' : '~';
    hurt.disk.engine.change(`${slot}dkey 77`, what === 'missing' ? undefined : bytesOfText('\0another!!'));
    expect(rows(subject)).not.toEqual([sound, sound, sound]);
    subject.universe.runFor(20_000, () => rows(subject).every((text) => text === sound));
    expect(rows(subject)).toEqual([sound, sound, sound]);
    subject.universe.runFor(10_000, () => leader(subject)?.survivesFailures === 1 && leader(subject)?.repairs === '');
    expect(leader(subject)).toMatchObject({ survivesFailures: 1, repairs: '' });
    expect(problems(subject)).toEqual([]);
  },
);

test('a new leader continues the interval of the old one', () => {
  const subject = new SimulatedSystem({ seed: 1, peers: 3, reads: 'lease', scrubEveryMs: 40_000 });
  subject.universe.runFor(20_000);

  const old = hostOf(subject, true).name;
  const resume = injectFault(subject, { kind: 'stall', peer: old }, 4_000, subject.universe.random);
  subject.universe.runFor(4_000);
  resume?.();

  subject.universe.runFor(26_000);
  expect(hostOf(subject, true).name).not.toBe(old);
  expect(leader(subject)!.counters.scrubs).toBe(1);
});

test('QUAR-5: a finding of damage brings the daily scrub forward', () => {
  const subject = new SimulatedSystem({ seed: 1, peers: 3, reads: 'lease', scrubEveryMs: 86_400_000 });
  subject.universe.runFor(4_000);
  subject.ask(put('key', 'value'), 5_000, () => undefined);
  subject.ask(put('other', 'x'.repeat(100_000)), 5_000, () => undefined);
  subject.universe.runFor(40_000);
  expect(leader(subject)!.counters.scrubs).toBe(0);

  // After a restart no row is in a cache.
  const victim = hostOf(subject, false);
  const restart = injectFault(subject, { kind: 'kill', peer: victim.name }, 0, subject.universe.random);
  for (const slot of ['', '~']) victim.disk.damageRow({ from: `${slot}dkey`, to: `${slot}dkez` });
  restart();
  subject.universe.runFor(3_000);
  subject.ask({ kind: 'delete', keys: ['key'] }, 5_000, () => undefined);

  subject.universe.runFor(40_000);
  expect(leader(subject)!.counters.scrubs).toBeGreaterThan(0);
});
