import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { SMTPServer } from 'smtp-server';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Notifier } from './notifier.ts';
import { receivers } from './receivers.ts';
import { sendTestAlerts } from './testAlerts.ts';

vi.mock('./limits.ts', async (original) => ({ ...(await original()), mailMsMax: 3_000 }));
// 127.0.0.2 stands for another machine.
vi.mock('../../../foundation/base/index.ts', async (original) => ({
  ...(await original()),
  isLoopback: (host: string) => host === '127.0.0.1',
}));

const origin = { systemId: '1f', peer: 'a' };
const password = 'hush/hush';
const login = `ada:${encodeURIComponent(password)}@`;
const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=mail -addext';
const pem = execFileSync('openssl', [...request.split(' '), 'subjectAltName=IP:127.0.0.1'], { stdio: 'pipe' });

/** As NODE_EXTRA_CA_CERTS does, which only a new process reads. */
function trustServer(): void {
  const { connect } = tls;
  const spy = vi.spyOn(tls, 'connect').mockImplementation((options, done) => connect({ ...options, ca: pem }, done));
  onTestFinished(() => spy.mockRestore());
}

async function startServer(options = {}, host = '127.0.0.1') {
  const logins = [];
  const mails = [];
  const server = new SMTPServer({
    key: pem,
    cert: pem,
    authOptional: true,
    allowInsecureAuth: true,
    disableReverseLookup: true,
    closeTimeout: 100,
    onAuth({ username, password: given }, _, done) {
      logins.push(username);
      done(given === password ? null : new Error(`${given} is wrong: ${btoa(given)}`), { user: username });
    },
    onRcptTo: ({ address }, _, done) => done(address.startsWith('gone') ? new Error('No such mailbox') : null),
    async onData(stream, { secure, envelope }, done) {
      const [head, ...body] = (await text(stream)).split('\r\n\r\n');
      const to = envelope.rcptTo.map(({ address }) => address);
      mails.push({ secure, to, head: head.replace(/\r\n(?=\s)/g, ''), body: body.join('\n') });
      done();
    },
    ...options,
  }).on('error', () => undefined);

  await once(server.listen(0, host), 'listening');
  onTestFinished(() => new Promise((done) => server.close(done)));
  return { logins, mails, address: `${host}:${server.server.address().port}` };
}

const urlOf = (server: string, to = 'ops@example.org') => `${server}?to=${to}&from=selfman@example.org`;
const problemOf = async (alertEmail: string) => (await sendTestAlerts({ alertEmail }, origin))[0].problem;
const alert = (id: string, severity: string, cause: string) => ({ id, severity, cause, text: cause, sinceMs: 0 });
const update = (notifier: Notifier, alerts) => notifier.update(alerts, origin, new AbortController().signal);

test.each(['smtp', 'smtps'])('%s delivers the test with a login and TLS', async (scheme) => {
  trustServer();
  const { address, logins, mails } = await startServer({ secure: scheme === 'smtps' });

  expect(await problemOf(urlOf(`${scheme}://${login}${address}`, 'ops@example.org,ada@example.org'))).toBeUndefined();
  expect([logins, mails]).toMatchObject([['ada'], [{ secure: true, to: ['ops@example.org', 'ada@example.org'] }]]);
  expect(mails[0].head).toContain('Subject: [Selfman] Warning: This is a test from peer a.');
});

test.each([
  ['no STARTTLS', 'smtp', { disabledCommands: ['STARTTLS'] }, /^TLS failed/],
  ['an unknown certificate', 'smtp', {}, /self.signed/],
  ['an unknown certificate from the start', 'smtps', { secure: true }, /self.signed/],
])('a server with %s never gets the login', async (_, scheme, options, problem) => {
  const { address, logins, mails } = await startServer(options);

  expect(await problemOf(urlOf(`${scheme}://${login}${address}`))).toMatch(problem);
  expect([logins, mails]).toEqual([[], []]);
});

test.each([
  ['no STARTTLS', { disabledCommands: ['STARTTLS'] }, /^TLS failed/],
  ['an unknown certificate', {}, /self.signed/],
])('a relay beyond loopback with %s gets no mail', async (_, options, problem) => {
  const { address, mails } = await startServer(options, '127.0.0.2');

  expect(await problemOf(urlOf(`smtp://${address}`))).toMatch(problem);
  expect(mails).toEqual([]);
});

test('a server with the certificate of another host never gets the login', async () => {
  trustServer();
  const { address, logins } = await startServer({}, '127.0.0.2');

  expect(await problemOf(urlOf(`smtp://${login}${address}`))).toContain('does not match');
  expect(logins).toEqual([]);
});

test('a wrong password is not quoted, and is not tried again at the next check', async () => {
  trustServer();
  const { address, logins } = await startServer();
  const url = urlOf(`smtp://ada:wr-ong-secret@${address}`);
  expect(await problemOf(url)).toMatch(/^it refused the login with status 535 \(535 … is wrong: …=*\)$/);

  const notifier = new Notifier(receivers.email, url, []);
  for (const _ of [1, 2]) await update(notifier, [alert('a', 'warning', 'A')]);
  expect([logins.length, notifier.accepted]).toEqual([2, []]);
});

test('a refused recipient fails the test, and the others get each alert once', async () => {
  const { address, mails } = await startServer();
  const url = urlOf(`smtp://${address}`, 'gone@example.org,ops@example.org');
  expect(await problemOf(urlOf(`smtp://${address}`, 'gone@example.org'))).toMatch(/all recipients .* No such mailbox/);
  expect(await problemOf(url)).toBe('it refused some recipients (gone@example.org)');

  const notifier = new Notifier(receivers.email, url, []);
  for (const _ of [1, 2]) await update(notifier, [alert('a', 'warning', 'A')]);
  expect(mails.map(({ to }) => to)).toEqual([['ops@example.org'], ['ops@example.org']]);
});

test('a check sends one mail that names its worst change, and no text adds a header or a command', async () => {
  const { address, mails } = await startServer({ disabledCommands: ['STARTTLS'] });
  const notifier = new Notifier(receivers.email, urlOf(`smtp://${address}`), []);
  const output = 'Down\r\nBcc: eve@example.org\r\n\r\n.\r\nRSET';

  await update(notifier, [alert('a', 'warning', 'Slow.'), alert('b', 'critical', output)]);
  await update(notifier, [alert('b', 'critical', output)]);

  expect(mails.map(({ head }) => /^Subject: (.*)/m.exec(head)[1])).toEqual([
    '[Selfman] Critical: Down Bcc: eve@example.org . RSET (and 1 more)',
    '[Selfman] Resolved: Slow.',
  ]);
  expect(mails[0].head).not.toMatch(/^Bcc/im);
  expect(mails[0].body).toMatch(/^Warning: Slow\..*RSET.*Selfman system 1f, peer a/s);
});

test('a server that hangs is given up, and its connection is closed', async () => {
  const closed = vi.fn();
  const { address } = await startServer({ onMailFrom: () => undefined, onClose: closed });

  expect(await problemOf(urlOf(`smtp://${address}`))).toBe('it did not answer within 3 s');
  await expect.poll(() => closed).toHaveBeenCalled();
});

test('a server that hangs up, and a closed port, fail at once', async () => {
  const server = createServer((socket) => socket.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = urlOf(`smtp://127.0.0.1:${server.address().port}`);
  expect(await problemOf(url)).toMatch(/^it did not take the mail/);

  await once(server.close(), 'close');
  expect(await problemOf(url)).toBe('it cannot be reached (ECONNREFUSED)');
});
