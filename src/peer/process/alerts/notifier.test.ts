import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { AlertNotification } from '../../../httpApi/index.ts';
import type { FiringAlert } from './alertState.ts';
import type { AlertKind, Observation } from './conditions.ts';
import { callsPerCheckMax } from './limits.ts';
import { Notifier } from './notifier.ts';

let received: AlertNotification[];
let failures: string[];
let firing: readonly FiringAlert[];
let status: number;
let webhook: string;

const server = createServer(async (request, response) => {
  const notification = (await json(request)) as AlertNotification;
  received.push(notification);
  if (notification.id === 'rollback/refused') {
    response.writeHead(400).end(`${request.url}:\nno content`);
    return;
  }
  response.writeHead(status, { location: '/elsewhere' }).end();
});

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  webhook = `http://127.0.0.1:${(server.address() as AddressInfo).port}/secret`;
});
afterAll(() => void server.close());
beforeEach(() => {
  received = [];
  failures = [];
  firing = [];
  status = 200;
});

/** Returns a function that passes an observation to a new notifier, and resolves with the calls that it caused. */
function start(): (observation: Observation, isSender?: boolean) => Promise<string[]> {
  const notifier = new Notifier(firing, {
    signal: new AbortController().signal,
    onChange: (alerts) => void (firing = alerts),
    onFailure: (reason) => void failures.push(reason),
  });
  return async (observation, isSender = true) => {
    const before = received.length;
    await notifier.update(observation, { webhook, isSender, systemId: 's', peer: 'a' });
    return received.slice(before).map(({ id, status }) => `${status} ${id}`);
  };
}

function observed(kind: AlertKind, ...subjects: string[]): Observation {
  return { kinds: [kind], conditions: subjects.map((subject) => ({ kind, subject, text: 'Broken.' })) };
}

test('a problem is reported once, and resolved only when it is known to be over', async () => {
  const update = start();
  expect(await update(observed('rollback', 'shop'))).toEqual(['firing rollback/shop']);
  expect(await update(observed('rollback', 'shop'))).toEqual([]);
  expect(await update(observed('backup'))).toEqual([]);
  expect(await update(observed('rollback'))).toEqual(['resolved rollback/shop']);
  const common = { id: 'rollback/shop', systemId: 's', peer: 'a', since: received[0]!.since };
  expect(received).toEqual([
    { ...common, status: 'firing', text: 'Broken.' },
    { ...common, status: 'resolved', text: 'Resolved: Broken.' },
  ]);
});

test('a lost majority fires only if it lasts', async () => {
  const update = start();
  for (const observation of [observed('majority', ''), observed('majority'), observed('majority', '')])
    expect(await update(observation)).toEqual([]);
  expect(await update(observed('majority', ''))).toEqual(['firing majority']);
});

test.each([500, 307])('a call that gets status %i is repeated with the next observation', async (code) => {
  const update = start();
  status = code;
  expect(await update(observed('backup', ''))).toEqual(['firing backup']);
  expect([failures, firing]).toEqual([[`it answered with status ${code}`], []]);
  status = 204;
  expect(await update(observed('backup', ''))).toEqual(['firing backup']);
  expect(firing).toHaveLength(1);
});

test('a refused message is logged with the reason but without the URL, and holds back no other', async () => {
  await start()(observed('rollback', 'refused', 'shop'));
  expect(firing.map(({ id }) => id)).toEqual(['rollback/shop']);
  expect(failures).toEqual(['it answered with status 400 (/…: no content)']);
});

test('a restarted peer that is not the sender any more resolves its alerts, and reports no new ones', async () => {
  await start()(observed('certificate', 'a.example.org'));
  expect(await start()(observed('certificate', 'b.example.org'), false)).toEqual([
    'resolved certificate/a.example.org',
  ]);
});

test('many problems are spread over several checks', async () => {
  const update = start();
  const many = observed('rollback', ...Array.from({ length: callsPerCheckMax + 3 }, (_, i) => `app${i}`));
  expect([(await update(many)).length, (await update(many)).length]).toEqual([callsPerCheckMax, 3]);
});
