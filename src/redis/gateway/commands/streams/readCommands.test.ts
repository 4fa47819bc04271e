import { expect, test } from 'vitest';
import { type TestClient, TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';
import { recheckMs } from '../../limits.ts';

/** A gateway whose `run` returns the replies of a client without their framing, once all blocked clients are served. */
function start(gateway = new TestGateway()) {
  gateway.upgrade();
  const heard = (client: TestClient) =>
    client
      .replies()
      .replace(/[$*]\d+\r\n/g, '')
      .replaceAll('\r\n', ' ')
      .trim();
  const send = (lines: string, client = gateway.connect()) => {
    client.send(`${lines.replaceAll('; ', '\r\n')}\r\n`);
    gateway.pass(3 * recheckMs);
    return client;
  };
  return { gateway, send, heard, run: (lines: string) => heard(send(lines)) };
}

test('an entry wakes all readers that have not seen it', () => {
  const { send, heard, run } = start();
  run('XADD s 1 f old');
  const readers = ['s $', 'other s $ 1', 's 5', 'empty s + $'].map((rest) => send(`XREAD BLOCK 0 STREAMS ${rest}`));
  run('XADD s 2 f new');
  expect(readers.map(heard)).toEqual(['s 2-0 f new', 's 2-0 f new', '', 's 2-0 f new']);
  expect(run('XREAD BLOCK 0 STREAMS s +')).toBe('s 2-0 f new');
});

test('a reader keeps waiting while its key is deleted or has another type, until its timeout', () => {
  const { gateway, send, heard, run } = start();
  const patient = send('XREAD BLOCK 0 STREAMS s $');
  const hasty = send('XREAD BLOCK 60000 STREAMS s $');
  run('MULTI; XADD s 1 f v; DEL s; EXEC; SET s x');
  gateway.pass(60_000);
  run('DEL s; XADD s 2 f v');
  expect([patient, hasty].map(heard)).toEqual(['s 2-0 f v', '*-1']);
});

test('each group gets an entry once, and its consumers take turns', () => {
  const { gateway, send, heard, run } = start();
  run('XGROUP CREATE s g $ MKSTREAM; XGROUP CREATE s h $');
  const readers = ['g a', 'g b', 'g c', 'h a'].map((names) =>
    send(`XREADGROUP GROUP ${names} COUNT 1 BLOCK 0 STREAMS s >`),
  );
  run('XADD s 1 f v; XADD s 2 f w');
  expect(readers.map(heard)).toEqual(['s 1-0 f v', 's 2-0 f w', '', 's 1-0 f v']);
  const before = gateway.calls.length;
  gateway.pass(10_000);
  expect(gateway.calls.slice(before).filter(({ command }) => command.kind === 'readGroup')).toEqual([]);
});

test.each([
  ['DEL s', 'NOGROUP'],
  ['FLUSHALL', 'NOGROUP'],
  ['XGROUP DESTROY s g', 'NOGROUP'],
  ['SET s x', 'WRONGTYPE'],
])('%s unblocks all consumers with %s', (line, code) => {
  const { send, heard, run } = start();
  run('XGROUP CREATE s g $ MKSTREAM');
  const readers = ['a', 'b'].map((name) => send(`XREADGROUP GROUP g ${name} BLOCK 0 STREAMS s >`));
  run(line);
  expect(readers.map((reader) => heard(reader).split(' ')[0])).toEqual([`-${code}`, `-${code}`]);
});

test('protocol 3 gets maps', () => {
  const { send, heard, run } = start();
  run('XADD s 1 f v; XGROUP CREATE s g 0');
  const client = send('HELLO 3');
  client.replies();
  expect(heard(send('XREAD STREAMS s 0; XREAD STREAMS s 1; XINFO GROUPS s', client))).toBe(
    '%1 s 1-0 f v _ %6 name g consumers :0 pending :0 last-delivered-id 0-0 entries-read _ lag :1',
  );
});

test('the user of a store waits for its own stream', () => {
  const stores = { accepts: () => true };
  const { send, heard, run } = start(new TestGateway(undefined, undefined, stores));
  const reader = send('AUTH shop.data secret; XREAD BLOCK 0 STREAMS s $');
  run('XADD s 1 f foreign');
  run('AUTH shop.data secret; XADD s 2 f own');
  expect(heard(reader)).toBe('+OK s 2-0 f own');
});

test('trimming all entries of a large stream keeps its ids, groups and pending entries', () => {
  const { run } = start();
  const fill = (from: number) => run(Array.from({ length: 200 }, (_, i) => `XADD s ${from + i} f v`).join('; '));
  fill(1);
  run('XGROUP CREATE s g 0; XREADGROUP GROUP g c COUNT 2 STREAMS s >');
  expect(run('XTRIM s MAXLEN 0; XLEN s; XRANGE s - +; XPENDING s g')).toBe(':200 :0 :2 1-0 2-0 c 2');
  expect(run('XADD s 200 f v')).toMatch(/^-ERR The ID/);
  fill(201);
  expect(run('XTRIM s MINID 400; XREADGROUP GROUP g c STREAMS s >')).toBe(':199 s 400-0 f v');
});
