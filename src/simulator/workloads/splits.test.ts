import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem, timeoutMs } from '../../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText, textOfBytes } from '../../foundation/base/index.ts';
import type { Reply } from '../../store/router/index.ts';
import type { SimulatedSystem } from '../simulatedSystem.ts';

function rangeOf(subject: SimulatedSystem, isDown: boolean, rowsMax = 100): unknown {
  const range = { from: '', to: undefined, bytesMax: 1e6, withValues: false };
  const answer = answerOf(ask(subject, { kind: 'range', ...range, rowsMax, isDown })) as { rows?: { key: string }[] };
  return answer.rows?.map(({ key }) => key) ?? answer;
}

test('a cell splits at a key, its leader leads both parts, and all keys are still there', () => {
  const subject = servingSystem(1);
  for (const key of ['a', 'k', 'm', 'z']) ask(subject, put(key, key));
  const leader = subject.leaderReport()?.leader;
  expect(answerOf(ask(subject, { kind: 'border', at: 'm' }))).toMatchObject({ kind: 'ok' });
  subject.universe.runFor(1_000);
  expect(subject.cells).toBe(2);
  const leaders = subject.leaders().map((report) => [report.from, report.to, report.leader, report.epoch, report.keys]);
  expect(leaders.sort()).toEqual([
    ['', 'm', leader, leaders[0]![3], 2],
    ['m', undefined, leader, leaders[0]![3], 2],
  ]);
  for (const key of ['a', 'k', 'm', 'z']) {
    const answer = answerOf(ask(subject, { kind: 'get', key }, 'b'));
    expect(answer).toMatchObject({ kind: 'value', value: bytesOfText(key) });
  }
  expect(problems(subject)).toEqual([]);
});

test('requesting a border that exists, or one at the lowest key, does nothing', () => {
  const subject = servingSystem(2);
  for (const at of ['m', 'm', '']) expect(answerOf(ask(subject, { kind: 'border', at }))).toMatchObject({ kind: 'ok' });
  subject.universe.runFor(1_000);
  expect(subject.cells).toBe(2);
});

test('a cell without writes causes hardly any checkpoints, and keeps its data after a restart', () => {
  const subject = servingSystem(6);
  for (const key of ['a', 'z']) ask(subject, put(key, key));
  ask(subject, { kind: 'border', at: 'm' });
  const checkpoints = () =>
    ['', 'm'].map((cell) => subject.leaders().find(({ from }) => from === cell)!.counters.checkpoints);
  for (let i = 0; i < 600; i++) ask(subject, put(`b${i % 50}`, 'x'.repeat(500)));
  const before = checkpoints();
  for (let i = 0; i < 600; i++) ask(subject, put(`b${i % 50}`, 'y'.repeat(500)));
  const after = checkpoints();
  const [busy, idle] = after.map((count, i) => count - before[i]!);
  expect(busy).toBeGreaterThan(5);
  expect(idle).toBeLessThanOrEqual(1);
  for (const host of subject.hosts) subject.crash(host);
  for (const host of subject.hosts) subject.start(host);
  subject.universe.runFor(5_000);
  for (const key of ['a', 'b1', 'z'])
    expect(answerOf(ask(subject, { kind: 'get', key }))).toMatchObject({ kind: 'value' });
  expect(problems(subject)).toEqual([]);
});

test('resident collections bring a checkpoint only by their journal, and it has all their rows', () => {
  const subject = servingSystem(7);
  const checkpoints = () => subject.leaders().find(({ from }) => from === '')!.counters.checkpoints;
  const elements = Array.from({ length: 100 }, (_, i) => ({ name: `f${i}`, value: bytesOfText('v') }));
  const add = (key: string) =>
    ask(subject, { kind: 'collectionEdit', key, of: 'hash', does: { kind: 'add', elements, whenAbsent: false } });
  const keys = Array.from({ length: 60 }, (_, i) => `hash${i}`);
  const before = checkpoints();

  // The rows of each would take more than `checkpointBytes` in the table.
  for (const key of keys) add(key);
  subject.universe.runFor(2_000);
  expect(checkpoints() - before).toBeGreaterThan(0);
  expect(checkpoints() - before).toBeLessThan(6);

  for (const host of subject.hosts) subject.crash(host);
  for (const host of subject.hosts) subject.start(host);
  subject.universe.runFor(5_000);
  for (const key of keys) {
    const answer = answerOf(ask(subject, { kind: 'collectionRead', key, of: 'hash', at: { kind: 'elements' } }));
    expect(answer).toHaveProperty('elements.length', 100);
  }
  expect(problems(subject)).toEqual([]);
});

test('calls in progress while cells split are all answered, each once', () => {
  const subject = servingSystem(3, 5);
  const counts = new Map<string, number>();
  let isOver = false;
  let open = 0;
  const increment = (key: string, via: string): void => {
    if (isOver) return;
    open++;
    subject.ask(
      { kind: 'increment', key, by: 1 },
      timeoutMs,
      (reply) => {
        open--;
        expect(answerOf(reply)).toMatchObject({ kind: 'integer' });
        counts.set(key, (counts.get(key) ?? 0) + 1);
        subject.after(3, () => increment(key, via));
      },
      via,
    );
  };
  for (const { name } of subject.hosts) for (let i = 0; i < 10; i++) increment(`key ${i}`, name);
  for (const at of ['key 3', 'key 7', 'key 5', 'key 1']) {
    subject.universe.runFor(700);
    expect(answerOf(ask(subject, { kind: 'border', at }))).toMatchObject({ kind: 'ok' });
  }
  subject.universe.runFor(700);
  isOver = true;
  subject.universe.runFor(timeoutMs, () => open === 0);
  expect(subject.cells).toBe(5);
  for (const [key, count] of counts) {
    expect(answerOf(ask(subject, { kind: 'get', key }))).toMatchObject({ value: bytesOfText(String(count)) });
  }
  expect(problems(subject)).toEqual([]);
});

test('a command on all keys goes from one cell to the next', () => {
  const subject = servingSystem(4);
  for (const key of ['a', 'b', 'k', 'm', 'z']) ask(subject, put(key, key));
  for (const at of ['b', 'm']) ask(subject, { kind: 'border', at });
  expect(rangeOf(subject, false)).toEqual(['a', 'b', 'k', 'm', 'z']);
  expect(rangeOf(subject, true)).toEqual(['z', 'm', 'k', 'b', 'a']);
  expect(rangeOf(subject, false, 3)).toEqual(['a', 'b', 'k']);
  expect(rangeOf(subject, true, 4)).toEqual(['z', 'm', 'k', 'b']);
  expect(answerOf(ask(subject, { kind: 'count' }))).toEqual({ kind: 'integer', value: 5 });
  expect(answerOf(ask(subject, { kind: 'clear' }))).toMatchObject({ kind: 'ok' });
  expect(answerOf(ask(subject, { kind: 'count' }))).toEqual({ kind: 'integer', value: 0 });
});

test('a leader that dies at any moment of a split leaves the cell whole or in two, with all keys', () => {
  for (let ms = 0; ms < 36; ms += 3) {
    const subject = servingSystem(100 + ms);
    for (const key of ['a', 'z']) ask(subject, put(key, key));
    const leader = subject.hosts.find(({ name }) => subject.leaderReport()!.leader.startsWith(name))!;
    subject.ask({ kind: 'border', at: 'm' }, timeoutMs, () => undefined, leader.name);
    subject.universe.runFor(ms);
    subject.crash(leader);
    subject.universe.runFor(5_000);
    subject.start(leader);
    subject.universe.runFor(8_000);
    expect(subject.isWhole()).toBe(true);
    for (const key of ['a', 'z']) expect(answerOf(ask(subject, { kind: 'get', key }))).toMatchObject({ kind: 'value' });
    expect(problems(subject)).toEqual([]);
  }
});

test('a power failure of all peers at any moment of a split leaves the cell whole or in two, with all keys', () => {
  for (let ms = 0; ms < 36; ms += 3) {
    const subject = servingSystem(200 + ms);
    for (const key of ['a', 'z']) ask(subject, put(key, key));
    subject.ask({ kind: 'border', at: 'm' }, timeoutMs, () => undefined);
    subject.universe.runFor(ms);
    for (const host of subject.hosts) subject.crash(host);
    for (const host of subject.hosts) subject.start(host);
    subject.universe.runFor(10_000);
    expect(subject.isWhole()).toBe(true);
    for (const key of ['a', 'z']) expect(answerOf(ask(subject, { kind: 'get', key }))).toMatchObject({ kind: 'value' });
    expect(problems(subject)).toEqual([]);
  }
});

test('a member that was down while its cell was split twice gets all parts when it is back', () => {
  const subject = servingSystem(6);
  const away = subject.hosts.find(({ name }) => !subject.leaderReport()!.leader.startsWith(name))!;
  subject.crash(away);
  for (const at of ['m', 'c']) expect(answerOf(ask(subject, { kind: 'border', at }))).toMatchObject({ kind: 'ok' });
  subject.start(away);
  subject.universe.runFor(5_000);
  expect(subject.cells).toBe(3);
  expect(subject.isWhole()).toBe(true);
  expect(problems(subject)).toEqual([]);
});

test('a member that dies in a split and returns with a damaged row votes again, although nothing is written', () => {
  const subject = servingSystem(8);
  for (const key of ['a', 'b', 'c', 'd']) ask(subject, put(key, key));
  // Data from before a split is on the disk after it.
  ask(subject, { kind: 'border', at: 'm' });
  subject.universe.runFor(1_000);
  const hurt = subject.hosts.find(({ name }) => !subject.leaderReport()!.leader.startsWith(name))!;
  subject.ask({ kind: 'border', at: 'c' }, timeoutMs, () => undefined);
  subject.universe.runFor(3);
  subject.crash(hurt);
  expect(hurt.disk.damageRow({ from: 'd', to: 'e' }) || hurt.disk.damageRow({ from: '~d', to: '~e' })).toBe(true);
  subject.start(hurt);
  expect(subject.isWhole()).toBe(false);
  subject.universe.runFor(4_000);
  expect(subject.isWhole()).toBe(true);
  expect(problems(subject)).toEqual([]);
});

test('the outcome of an operation of a cell that was split off is known through any peer', () => {
  const subject = servingSystem(7);
  ask(subject, { kind: 'border', at: 'm' });
  const leader = subject.hosts.find(({ name }) => subject.leaderReport()!.leader.startsWith(name))!;
  const other = subject.hosts.find((host) => host !== leader)!;
  ask(subject, put('z', '0'), other.name);
  let unknown: Reply | 'lost' | undefined;
  subject.ask(
    put('z', '1'),
    50,
    (reply) => {
      unknown = reply;
    },
    other.name,
  );
  subject.universe.runFor(1);
  subject.crash(leader);
  subject.universe.runFor(10_000, () => unknown !== undefined);
  if (unknown === undefined || unknown === 'lost' || unknown.kind !== 'unknown') throw new Error('it is known');
  expect(unknown.operation.session).toContain('.');
  const request = { kind: 'resolve', ...unknown.operation } as const;
  const third = subject.hosts.find((host) => host !== leader && host !== other)!;
  const outcome = answerOf(ask(subject, request, third.name)) as { state: string };
  expect(['executed', 'never']).toContain(outcome.state);
  const value = outcome.state === 'executed' ? '1' : '0';
  expect(answerOf(ask(subject, { kind: 'get', key: 'z' }))).toMatchObject({ value: bytesOfText(value) });
});

test('while a cell splits, a pipeline sees its own writes, and other clients never see an older value', () => {
  const subject = servingSystem(8);
  const [reader, writer] = subject.hosts;
  const rounds = 150;
  let round = 0;
  let text = '';
  const wrong: string[] = [];
  subject.universe.network.setConditions({ lossProbability: 0.05, duplicateProbability: 0.1, tailMs: 20 });
  const next = (): void => {
    round++;
    text = '';
    const lines = ['z', 'a'].map((key) => `SET ${key} ${round}\r\nAPPEND ${key} .\r\nGET ${key}\r\n`);
    if (round <= rounds) connection.send(bytesOfText(lines.join('')));
  };
  const connection = subject.universe.connect(writer!, {
    opened: next,
    data: (bytes) => {
      text += textOfBytes(bytes);
      const { length } = `${round}.`;
      const expected = `+OK\r\n:${length}\r\n$${length}\r\n${round}.\r\n`.repeat(2);
      if (text.length < expected.length) return;
      if (text !== expected) wrong.push(`round ${round} was answered ${JSON.stringify(text)}`);
      next();
    },
    closed: () => undefined,
  });
  subject.after(500, () => subject.ask({ kind: 'border', at: 'm' }, timeoutMs, () => undefined));
  const last: Record<string, number> = { a: 0, z: 0 };
  const read = (key: string): void => {
    const told = (reply: Reply | 'lost'): void => {
      const { value } = answerOf(reply) as { value?: Uint8Array };
      const seen = value === undefined ? 0 : Number.parseInt(textOfBytes(value), 10);
      if (seen < last[key]!) wrong.push(`${key} went back from round ${last[key]} to ${seen}`);
      last[key] = seen;
      if (round <= rounds) subject.after(1, () => read(key));
    };
    subject.ask({ kind: 'get', key }, timeoutMs, told, reader!.name);
  };
  for (const key of ['a', 'z']) read(key);
  subject.universe.runFor(120_000, () => round > rounds);
  expect(round).toBe(rounds + 1);
  expect(subject.cells).toBe(2);
  expect(wrong).toEqual([]);
  expect(problems(subject)).toEqual([]);
});
