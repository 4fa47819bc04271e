import { expect, test } from 'vitest';
import { problems, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { nameOfPeer } from '../foundation/membership/index.ts';
import { isReservedCell } from '../store/cell/index.ts';
import type { Command } from '../store/command/index.ts';
import { type Mirrored, putOf, RecordClient, RecordMirror, systemRecords } from '../store/records/index.ts';

const family = systemRecords.challenges;

/** Three peers, each with a mirror of the same records. */
function rig(seed: number) {
  const subject = servingSystem(seed);
  subject.universe.runFor(4_000);
  const listed = { count: 0 };
  const clientOf = (name: string): RecordClient => {
    const records: RecordClient = new RecordClient(({ command, timeoutMs, tag }) => {
      if (command.kind === 'range') listed.count++;
      subject.askRecords(name, command, timeoutMs, (reply) => reply !== 'lost' && records.onReply({ ...reply, tag }));
    });
    return records;
  };
  const wait = <T>(start: (done: (value: T) => void) => void): T | undefined => {
    const values: T[] = [];
    start((value) => values.push(value));
    subject.universe.runFor(20_000, () => values.length > 0);
    return values[0];
  };
  const mirrors = new Map(subject.hosts.map(({ name }) => [name, new RecordMirror(clientOf(name), family)]));
  const read = (name: string): string[] | undefined => {
    const rows = wait<Mirrored<string> | undefined>((done) => mirrors.get(name)!.read(done));
    return rows && [...rows.keys()];
  };
  const write = (name: string, command: Command): void =>
    expect(wait((done) => clientOf(name).call(command, done, 15_000))).toBeDefined();
  const leaderName = nameOfPeer(subject.allLeaders().find(isReservedCell)!.leader!);
  const leader = subject.hosts.find(({ name }) => name === leaderName)!;
  const others = subject.hosts.filter((one) => one !== leader);
  write(leaderName, put('old'));
  for (const name of mirrors.keys()) expect(read(name)).toEqual(['old']);
  listed.count = 0;
  return { subject, listed, read, write, leader, others, other: others[0]!.name };
}

const put = (id: string, value = 'x') => putOf(family.at(id), value);
const remove = (id: string): Command => ({ kind: 'delete', keys: [family.at(id).key] });

test('a mirror at a leader that is cut off fails, and later has what it missed', () => {
  const { subject, read, write, leader, others, other } = rig(1);
  subject.universe.network.partition([[leader], others]);
  write(other, remove('old'));
  expect(read(leader.name)).toBeUndefined();
  write(other, put('new'));
  subject.universe.network.heal();
  subject.universe.runFor(5_000);
  expect([read(leader.name), problems(subject)]).toEqual([['new'], []]);
});

test('after a change of leader the mirrors continue without reading the whole range', () => {
  const { subject, listed, read, write, leader, others, other } = rig(1);
  write(other, remove('old'));
  subject.crash(leader);
  write(other, put('new'));
  expect([...others.map(({ name }) => read(name)), listed.count]).toEqual([['new'], ['new'], 0]);
});

test('a deletion that has left the history reaches the mirror', () => {
  const { listed, read, write, other } = rig(1);
  write(other, remove('old'));
  for (let i = 0; i < 5; i++) write(other, put('large', 'x'.repeat(900_000)));
  expect([read(other), listed.count]).toEqual([['large'], 1]);
});

test('a record that expires in an idle cell leaves the mirror', () => {
  const { subject, read, write, other } = rig(1);
  write(other, { ...put('brief'), expiry: { kind: 'after', afterMs: 10_000 } });
  expect(read(other)).toEqual(['brief', 'old']);
  subject.universe.runFor(12_000);
  expect(read(other)).toEqual(['old']);
});
