import { afterEach, beforeEach, expect, test } from 'vitest';
import { AlertReceivers } from '../../../../test/fixtures/rigs/alertReceivers.ts';
import type { Alert } from '../../health/index.ts';
import { textOfFailure } from './callFailure.ts';
import { Notifier } from './notifier.ts';
import { receivers } from './receivers.ts';

let server: AlertReceivers;
let notifier: Notifier;

beforeEach(async () => {
  server = await AlertReceivers.start();
});
afterEach(() => server.close());

function start(name: string, url = server.urlOf(name)) {
  notifier = new Notifier(receivers[name]!, url, []);
  return (...firing: Alert[]) => notifier.update(firing, { systemId: 's', peer: 'a' }, new AbortController().signal);
}

function alert(id: string, cause = 'Broken.'): Alert {
  return { id, severity: 'critical', cause, text: `${cause} Fix it.`, sinceMs: 0 };
}

test('an alert is reported once, and resolved once', async () => {
  const update = start('webhook');
  for (const firing of [[alert('backup')], [alert('backup')], [], []]) await update(...firing);

  const common = { id: 'backup', severity: 'critical', systemId: 's', peer: 'a', since: '1970-01-01T00:00:00.000Z' };
  expect(server.bodiesAt('webhook').map((body) => JSON.parse(body))).toEqual([
    { ...common, status: 'firing', text: 'Broken. Fix it.' },
    { ...common, status: 'resolved', text: 'Resolved: Broken.' },
  ]);
});

test.each([500, 307])('a call that gets status %i is repeated', async (status) => {
  const update = start('webhook');
  server.outage = { status, headers: { location: '/elsewhere' } };
  await update(alert('backup'));
  expect(notifier.failure?.reason).toBe(`it answered with status ${status}`);

  server.outage = undefined;
  await update(alert('backup'));
  expect([notifier.failure, server.changes]).toEqual([undefined, ['firing backup']]);
});

test('a receiver that limits the rate gets the pause that it asks for', async () => {
  const update = start('slack');
  server.outage = { status: 429, headers: { 'retry-after': '300' } };
  await update(alert('backup'));

  server.outage = undefined;
  await update(alert('backup'));
  expect(server.received).toEqual([]);
});

test('refused messages hold back no other, and their reason lacks the URL', async () => {
  const update = start('webhook');
  const firing = [...Array.from({ length: 20 }, (_, i) => alert(`job/refused${i}`)), alert('backup')];
  await update(...firing);
  expect(textOfFailure(notifier.failure!)).toBe('it answered with status 400 (/…/…: invalid)');

  await update(...firing);
  expect(server.changes).toEqual(['firing backup']);
});

test.each(['slack', 'discord', 'ntfy'])(
  '%s gets many long alerts within its limits, in one message for each check',
  async (name) => {
    const update = start(name);
    const causes = ['&', '*', '漢', 'a'].flatMap((letter) => [letter.repeat(700), ...Array(9).fill(letter)]);
    const firing = causes.map((cause, i) => alert(`job/${i}`, cause));

    await update(...firing);
    expect(server.received).toHaveLength(1);

    for (let check = 0; check < 6; check++) await update(...firing);
    expect(notifier.accepted).toEqual(firing);
  },
);

test('the output of a program mentions no one and forms no link in a chat', async () => {
  const hostile = alert('job/a', '<!channel> @everyone [a](b)');
  await start('slack')(hostile);
  await start('discord', `${server.urlOf('discord')}?thread_id=1`)(hostile);

  const [slack, discord] = server.received;
  expect(JSON.parse(slack!.body).text).toContain('Critical: &lt;!channel&gt;');
  expect(JSON.parse(discord!.body)).toMatchObject({
    content: expect.stringContaining('\\[a]'),
    allowed_mentions: { parse: [] },
  });
  expect(discord!.url).toBe('/discord/secret?thread_id=1&wait=true');
});

test('ntfy gets plain text with a priority, and the login of the URL', async () => {
  await start('ntfy', server.urlOf('ntfy').replace('//', '//ops:p%40ss%@'))(alert('backup'));

  expect(server.received).toMatchObject([
    { body: 'Critical: Broken. Fix it.', headers: { priority: 'urgent', authorization: `Basic ${btoa('ops:p@ss%')}` } },
  ]);
});
