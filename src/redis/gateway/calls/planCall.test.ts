import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { put } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { type TestClient, TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { anyCollectionCommand } from '../../../../test/fixtures/store/anyCollectionCommand.ts';
import { anyCommand } from '../../../../test/fixtures/store/anyCommand.ts';
import { encode, fullRange, keyOfBytes, orThrow, parse, prefixRange, Writer } from '../../../foundation/base/index.ts';
import { RespFrames, writeCall } from '../../../sdk/client/remote/resp.ts';
import { type Command, clientReply, clientRequest, command } from '../../../store/command/index.ts';
import { changesCommand } from '../../../store/router/index.ts';
import { keyBytesMax } from '../../../store/state/index.ts';
import { newUser, rulesOfRole } from '../access/user.ts';
import { UserDirectory } from '../access/userDirectory.ts';
import { admissionPolicy, connectionPollsMax } from '../limits.ts';

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
const signer = { signatures: (text: string) => [hash(text)] };
const stores = { ...signer, accepts: (user: string) => user.includes('.') };
const marker = 'classified';
/** The position after the opening of the session. */
const start = { index: 2, offset: 0 };

function setUp(admission = admissionPolicy) {
  const userOf = (name: string, keys: string, commands: readonly string[]) => ({
    ...newUser(name),
    isOn: true,
    isOpen: true,
    keys: [keys],
    commands,
  });
  const users = new UserDirectory(hash, userOf('root', '*', ['+@all']), signer);
  const shop = userOf('shop', 'shop:*', rulesOfRole.write);
  users.replaceAll([shop, userOf('reader', '*', rulesOfRole.read), userOf('keeper', '*', ['+@all', '-del'])]);
  const gateway = new TestGateway(admission, users, stores);
  const login = (user: string): TestClient => {
    const client = gateway.connect();
    client.send(`AUTH ${user} x\r\n`);
    expect(client.replies()).toBe('+OK\r\n');
    return client;
  };
  call(login('root'), put(marker, marker));
  return { gateway, login, users, shop };
}

function send(client: TestClient, sent: Command | Uint8Array, tag = 1): void {
  const options = { timeoutMs: 5_000, maxStalenessMs: undefined, isEventual: false, commit: undefined };
  const encoded = sent instanceof Uint8Array ? sent : encode(command, sent);
  const writer = new Writer();
  writeCall(writer, encode(clientRequest, { kind: 'call', tag, ...options, command: encoded }));
  client.sendBytes(writer.take());
}

function repliesOf(client: TestClient) {
  const frames = new RespFrames();
  frames.add(client.replyBytes());
  const replies = [];
  for (let frame = frames.take(); frame !== undefined; frame = frames.take())
    replies.push(orThrow(parse(clientReply, frame.bytes, frame.at, frame.end)));
  return replies;
}

function call(client: TestClient, sent: Command) {
  send(client, sent);
  return repliesOf(client)[0];
}

const transaction = (parts: object): Command => ({
  kind: 'transaction',
  checks: [],
  ranges: [],
  commands: [],
  ...parts,
});
const page = { kind: 'range', rowsMax: 9, bytesMax: 999, isDown: false, withValues: true } as const;
const denied = { kind: 'refused', blockedBy: 'denied' };
const unsupported = { answer: { kind: 'error', problem: 'malformed' } };
/** Each of them reads, counts, watches or changes the key of another user. */
const foreign: readonly Command[] = [
  { kind: 'get', key: marker },
  put(marker, 'x'),
  { kind: 'delete', keys: [marker] },
  { ...page, ...fullRange },
  { ...page, from: 'a', to: 'shop:z' },
  changesCommand(fullRange, start, true),
  changesCommand({ from: 'shop:', to: undefined }, undefined, false),
  { kind: 'reserve', key: marker, holder: 'h', label: 'l', sinceMs: undefined, isExclusive: false, leaseMs: 900 },
  { kind: 'release', key: marker, holder: 'h' },
  transaction({ checks: [{ key: marker, version: 0 }] }),
  transaction({ ranges: [{ ...fullRange, count: 1, newestVersion: Number.POSITIVE_INFINITY }] }),
  transaction({ commands: [put('shop:a', 'x'), { kind: 'get', key: marker }] }),
];

test('a user with a key pattern reaches no other key', () => {
  const shop = setUp().login('shop');
  for (const one of foreign) expect(call(shop, one), one.kind).toMatchObject(denied);
  expect(call(shop, put('shop:a', '1'))).toMatchObject({ answer: { kind: 'ok' } });
  expect(call(shop, changesCommand(prefixRange('shop:'), start, true)).answer.changes).toHaveLength(1);
});

test('commands that the library does not send are refused, also for an admin and inside a transaction', () => {
  const { gateway, login } = setUp();
  const root = login('root');
  const inner = [{ kind: 'count' }, { kind: 'clear' }, { kind: 'renew', key: 'k', holder: 'h', leaseMs: Number.NaN }];
  const others = [
    ...[...inner, ...inner.map((one) => transaction({ commands: [one] }))],
    ...[
      { kind: 'clearCell', ...fullRange },
      { kind: 'openSession', openedMs: 0 },
      { kind: 'border', at: 'm' },
    ],
    ...[{ kind: 'resolveAt', at: '', session: 's', sequence: 1 }, changesCommand({ from: 'b', to: 'a' }, start, false)],
  ];
  gateway.calls.length = 0;
  for (const one of others) expect(call(root, one), one.kind).toMatchObject(unsupported);
  expect(gateway.calls).toEqual([]);
});

test('rules for Redis commands apply to the calls that do the same', () => {
  const { login } = setUp();
  const deletion: Command = { kind: 'delete', keys: ['k'] };
  const reason = "user keeper has no permission to run the 'del' command";
  expect(call(login('keeper'), transaction({ commands: [deletion] }))).toMatchObject({ ...denied, reason });
  expect(call(login('keeper'), put('k', '1')).kind).toBe('done');
  const reader = login('reader');
  const allowed = foreign.filter((one) => call(reader, one).kind === 'done');
  expect(allowed).toEqual([0, 3, 4, 5, 6, 9, 10].map((index) => foreign[index]));
});

test.each(['shop', 'shop.data'])(
  'no request of %s, valid or damaged, shows or changes a key of others',
  async (user) => {
    const { login } = setUp();
    const client = login(user);
    const root = login('root');
    const anyRequest = fc.oneof(
      anyCommand,
      anyCollectionCommand,
      fc.constantFrom(...foreign.filter(({ kind }) => kind !== 'reserve')),
    );
    const anyDamage = fc.array(fc.tuple(fc.nat(60), fc.nat(255)), { maxLength: 2 });
    const property = fc.property(anyRequest, anyDamage, (request, damage) => {
      const bytes = encode(command, request);
      for (const [at, byte] of damage) bytes[at % bytes.length] = byte;
      send(client, bytes);
      // The user of a store may write the marker as a key of its own, but never as a value.
      expect(keyOfBytes(client.replyBytes())).not.toContain(`${marker}\n${marker}`);
    });
    await fc.assert(property, { seed: 1, numRuns: 4_000 });
    const { rows } = call(root, { ...page, ...fullRange, rowsMax: 9_999, bytesMax: 1e6 }).answer;
    const others = rows.filter(({ key }) => !/^(shop:|selfman:store:shop\.data:)/.test(key));
    expect(others.map(({ key, value }) => [key, keyOfBytes(value)])).toEqual([[marker, marker]]);
  },
);

test("a store's user sees its keys without their prefix, and a key that is too long with it writes nothing", () => {
  const { login } = setUp();
  const data = login('shop.data');
  const cache = login('shop.cache');
  call(data, put('a', '1'));
  call(cache, put('b', '2'));
  expect(call(data, { ...page, ...fullRange }).answer.rows).toMatchObject([{ key: 'a' }]);
  expect(call(data, changesCommand(fullRange, start, false)).answer).toMatchObject({
    ...fullRange,
    changes: [{ key: 'a' }],
  });
  const commands = [put('c', '3'), put('x'.repeat(keyBytesMax), '4')];
  expect(call(data, transaction({ commands }))).toMatchObject({ answer: { kind: 'error', problem: 'tooLarge' } });
  expect(call(data, { kind: 'get', key: 'c' }).answer.kind).toBe('missing');
});

test.each(['shop', 'shop.data'])('only %s learns the outcome of its operation', (user) => {
  const { gateway, login } = setUp();
  gateway.loseNext = 'reply';
  const { operation } = call(login(user), put('shop:a', '1'));
  const unsigned = { ...operation, session: operation.session.split('~')[0] };
  for (const other of ['root', 'shop.cache'])
    expect(call(login(other), { kind: 'resolve', ...operation })).toMatchObject(denied);
  for (const forged of [unsigned, { ...operation, sequence: operation.sequence - 1 }])
    expect(call(login(user), { kind: 'resolve', ...forged })).toMatchObject(denied);
  expect(call(login(user), { kind: 'resolve', ...operation }).answer.state).toBe('executed');
});

test('a watch that waits holds up no reply, and gets no change after its user has lost the keys', () => {
  const { login, users, shop } = setUp();
  const client = login('shop');
  const { next } = call(client, changesCommand(prefixRange('shop:'), undefined, false)).answer;
  send(client, changesCommand(prefixRange('shop:'), next, false), 7);
  expect(call(client, { kind: 'get', key: 'shop:a' })).toMatchObject({ tag: 1, answer: { kind: 'missing' } });
  users.learn('shop', { ...shop, keys: ['other:*'] });
  call(login('root'), put('shop:a', marker));
  expect(repliesOf(client)).toMatchObject([{ tag: 7, ...denied }]);
});

test('equal requests for changes share one call, and those of different stores do not', () => {
  const { gateway, login } = setUp();
  const clients = ['shop.data', 'shop.data', 'shop.cache'].map(login);
  gateway.calls.length = 0;
  for (const client of clients) send(client, changesCommand(fullRange, start, false));
  expect(gateway.calls).toHaveLength(2);
  call(login('shop.data'), put('a', '1'));
  const told = [{ answer: { changes: [{ key: 'a' }] } }];
  expect(clients.map(repliesOf)).toMatchObject([told, told, []]);
});

test('watches above the limit and calls that find no admission are refused with their tags', () => {
  const { gateway, login } = setUp({ ...admissionPolicy, callsInitial: 2, callsMin: 2, callsMax: 2 });
  const client = login('root');
  gateway.isHolding = true;
  for (let i = 0; i <= connectionPollsMax; i++) send(client, changesCommand(fullRange, start, false), 10 + i);
  expect(repliesOf(client)).toMatchObject([{ tag: 10 + connectionPollsMax, reason: 'too many watches' }]);
  for (const tag of [1, 2, 3]) send(client, put('k', 'v'), tag);
  gateway.pass(3_000);
  expect(repliesOf(client)).toMatchObject([{ tag: 3, reason: expect.stringContaining('overloaded') }]);
});

test('without a login, inside MULTI and with bytes that are no request, the reply is an error', () => {
  const { gateway, login } = setUp();
  const said = (client: TestClient, text: string): string => {
    client.send(text);
    return client.replies();
  };
  expect(said(gateway.connect(), 'SELFMAN CALL "\\x01"\r\n')).toMatch(/^-NOAUTH/);
  expect(said(login('root'), 'MULTI\r\nSELFMAN CALL "\\x01"\r\n')).toMatch(/-ERR SELFMAN CALL inside MULTI/);
  expect(said(login('root'), 'SELFMAN CALL x\r\n')).toMatch(/^-ERR invalid request/);
});
