import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { outcomeOf, run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

/* What an operator meets on the machines of a system with TLS. */

const fileLimits = new Map([
  ['a', 512],
  ['tight', 60],
]);
const peers = new SecuredPeers((name, words) => [
  'prlimit',
  [`--nofile=${fileLimits.get(name) ?? 4096}`, process.execPath, ...words],
]);
const { port, folder } = peers;
const data = join(folder, 'a/a');
const at = (machine: number): string[] => [...peers.at(machine), '--ingress', '127.0.0.1:0'];
const children: ChildProcess[] = [];
const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);

/** Runs a line on a machine without a peer. */
function shell(line: string, env: NodeJS.ProcessEnv = {}) {
  const script = `selfman() { '${process.execPath}' '${program}' "$@"; }; ${line}`;
  return outcomeOf('bash', ['-c', script], {
    cwd: join(folder, 'laptop'),
    env: { ...process.env, XDG_CONFIG_HOME: join(folder, 'laptop'), ...env },
  });
}

beforeAll(async () => {
  mkdirSync(join(folder, 'laptop'));
  await peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...at(1));
  await peers.selfman('a', 'status', '--wait');
});

afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await peers.stop();
});

test('other users can read neither the folder nor what is saved from it, also after a version that left it open', async () => {
  await until('the first sample of the history', async () => readdirSync(data).includes('history') || undefined);
  await peers.end('a');
  await run('chmod', ['-R', 'go+rX', data]);
  await peers.begin('a', 'start', '--data', 'a');
  const inside = readdirSync(data, { recursive: true, encoding: 'utf8' }).filter((name) => !name.startsWith('apps'));
  expect(inside.filter((name) => !['600', '700'].includes(modeOf(join(data, name))))).toEqual([]);
  expect([modeOf(data), inside.length > 6]).toEqual(['711', true]);
  const saving =
    'selfman backup 1; selfman export 2; selfman backup - > 3; selfman ca --with-key > 4; selfman ca --new > 5';
  expect(await shell(`set -e; ${saving}`, { SELFMAN_DATA: data })).toMatchObject({ code: 0 });
  expect(['1', '2', '3', '4', '5'].map((name) => modeOf(join(folder, 'laptop', name)))).toEqual(Array(5).fill('600'));
  chmodSync(join(folder, 'laptop/5'), 0o644);
  expect((await shell('selfman start --name x --data x --ca 5 --seats 0')).errors).toMatch(
    /Every user .* could read 5\. It is private now/,
  );
  expect(modeOf(join(folder, 'laptop/5'))).toBe('640');
});

test('idle connections beyond the file limit do no harm, and are closed because they do not log in', async () => {
  expect(await peers.selfman('a', 'redis', 'CONFIG', 'GET', 'maxclients')).toMatch(/^maxclients\n2\d\d\n$/);
  const dial = (to: number): Socket =>
    connect(to, '127.0.0.1')
      .on('error', () => undefined)
      .resume();
  const idle = [port, port + 1, port + 2].flatMap((to) => Array.from({ length: 300 }, () => dial(to)));
  for (const socket of idle.slice(300, 450)) socket.write('PING\r\n');
  await until(
    'the end of all idle connections',
    async () => idle.every((socket) => socket.destroyed) || undefined,
    60_000,
  );
  expect(await peers.selfman('a', 'redis', 'SET', 'after', '1')).toBe('OK\n');
  const tight = await peers.outcome('tight', ['start', '--name', 't', '--data', 't', ...at(9)]);
  expect(tight).toMatchObject({
    code: 1,
    errors: expect.stringMatching(/^This process may open only 60 files.*ulimit -n/),
  });
});

test.each(['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const)('%s is logged, and the peer continues', async (signal) => {
  process.kill(peers.processOf('a'), signal);
  await until('the line', async () => peers.said('a').includes(`Received ${signal}`) || undefined);
  expect(await peers.selfman('a', 'redis', 'PING')).toBe('PONG\n');
  expect(peers.said('a')).not.toContain('Debugger');
});

test('selfman page serves only browsers that have opened its secret address', async () => {
  const page = peers.spawn('page', 'page', '--data', data);
  const address = await until('the address', async () => /http:\S+/.exec(page.said)?.[0]);
  const { origin } = new URL(address);
  for (const path of ['/status', '/?secret=00']) expect((await fetch(origin + path)).status).toBe(403);
  const entered = await fetch(address, { redirect: 'manual' });
  const cookie = entered.headers.get('set-cookie')!;
  const location = entered.headers.get('location')!;
  expect(cookie).toContain(`Path=${location}; HttpOnly`);
  const status = await fetch(`${origin}${location}status`, { headers: { cookie: cookie.split(';')[0]! } });
  expect(await status.json()).toMatchObject({ self: { name: 'a' } });
  await peers.end('page');
});

test('systemd accepts the unit, whose command starts the peer, also with odd characters in the path', async () => {
  const odd = 'a b%c$d';
  await peers.begin('unit', 'start', '--name', 'u', '--data', odd, '--new', '--zone', 'east', ...at(8));
  await peers.end('unit');
  const unit = await peers.selfman('unit', 'service', '--data', odd, '--', '--reads', 'quorum');
  expect(unit).toMatch(/^KillMode=mixed$/m);
  writeFileSync(join(folder, 'selfman-u.service'), unit);
  expect(await outcomeOf('systemd-analyze', ['verify', join(folder, 'selfman-u.service')])).toEqual({
    code: 0,
    out: '',
    errors: '',
  });
  const command = /^ExecStart=(.*)$/m.exec(unit)![1]!.replaceAll('%%', '%').replaceAll('$$', '\\$');
  children.push(spawn('sh', ['-c', `exec ${command}`], { stdio: 'ignore' }));
  expect(await peers.selfman('unit', 'status', '--wait', '--data', odd)).toMatch(/^u +u +alive +\S+ +east /m);
  children.at(-1)!.kill();
});

test.each([
  [
    'bash',
    'source <(selfman completion bash); at() { COMP_WORDS=(selfman "$@"); COMP_CWORD=$#; _selfman; echo $COMPREPLY; }; at user a; at ca rotate --con',
  ],
  [
    'zsh',
    `selfman completion zsh > z; zsh -c 'source ./z; _selfman_choices user a; _selfman_choices ca rotate --con' | grep -oE '\\<add|--context'`,
  ],
  [
    'fish',
    `selfman completion fish > f; fish -c 'source f; function selfman; end; complete -C "selfman user a"; complete -C "selfman ca rotate --con"'`,
  ],
])('%s completes commands and options', async (_, line) => {
  expect(await shell(line)).toMatchObject({ code: 0, out: 'add\n--context\n' });
});

test.each(['status', 'ring', 'replicas', 'loops', 'policy', 'apps', 'user list', 'certificate list'])(
  '%s has --json',
  async (command) => {
    expect(JSON.parse(await peers.selfman('a', ...command.split(' '), '--json'))).toBeTypeOf('object');
  },
);

describe('a mistake is named:', () => {
  test.each([
    [
      'a Redis port for --http',
      `selfman status --http 127.0.0.1:${port + 1}`,
      /If that is a Redis port, use the --http address/,
    ],
    [
      'the port for peers in redis-cli',
      `redis-cli -p ${port} PING >&2`,
      /this port is for other peers: use the --redis address/,
    ],
    ['no login', `selfman status --http https://127.0.0.1:${port + 2}`, /needs a login.*--data.*selfman login/],
    ['a folder without the peer', 'selfman status --data none', /Found no running peer in none/],
  ])('%s', async (_, line, words) => {
    expect((await shell(line)).errors).toMatch(words);
  });

  test('the login of another system', async () => {
    const printed = await peers.selfman('a', 'user', 'add', 'me', '--role', 'read', '--data', 'a');
    expect(printed).toContain('selfman ca --data a >');
    const line = /selfman login \S+/.exec(printed)![0];
    expect(await shell(`echo '${line}' | selfman login && selfman status --http 127.0.0.1:${port + 2}`)).toMatchObject({
      code: 0,
    });
    await peers.begin('other', 'start', '--secure', '--name', 'o', '--data', 'o', '--new', ...at(7));
    expect((await shell(`selfman status --http 127.0.0.7:${port + 2}`)).errors).toMatch(
      /another system than the login of this machine/,
    );
    await peers.end('other');
    // A system without TLS can still be named.
    await peers.begin('plain', 'start', '--name', 'p', '--data', 'p', '--new', ...at(7));
    expect(await shell(`echo '{"a":1}' | selfman import - --http 127.0.0.7:${port + 2}`)).toMatchObject({ code: 0 });
    await peers.end('plain');
  });
});

test('a backup that fails is shown in the status and the metrics, and so is the next one that succeeds', async () => {
  const backups = join(folder, 'backups');
  await peers.outcome('a', ['policy', 'set', '-'], `backup: { folder: ${backups}, keep: 1 }`);
  const shown = (words: RegExp) =>
    until(String(words), async () => words.test(await peers.selfman('a', 'status')) || undefined, 60_000);
  const password = /me:([^@]+)@/.exec(await peers.selfman('a', 'user', 'add', 'me', '--role', 'read'))![1];
  const metrics = async () =>
    (
      await fetch(`http://127.0.0.1:${port + 2}/metrics`, { headers: { authorization: `Bearer me:${password}` } })
    ).text();
  await shown(/The regular backup failed on peer a .* There is no folder .* None has completed yet/);
  expect(await metrics()).toMatch(/^selfman_backup_failing 1$/m);
  mkdirSync(backups);
  await shown(/Last regular backup: 2\d{3}-/);
  expect(await metrics()).toMatch(
    /^selfman_backup_last_success_timestamp_seconds 1\d{9}\n.*^selfman_backup_failing 0$/ms,
  );
});

test('join takes its line from standard input or clears it from the process list, and has the options of start', async () => {
  const { out, errors } = await peers.outcome('a', ['invite']);
  expect([out, errors]).toEqual([
    expect.stringMatching(/^selfman join sm1-\S+\n$/),
    expect.stringContaining('Keep it secret'),
  ]);
  const pasted = peers.spawn('b', 'join', '--name', 'b', '--data', 'b', '--zone', 'west', ...at(2));
  pasted.child.stdin!.end(out);
  await until('b', async () => pasted.said.includes('is ready') || undefined);
  const line = await peers.invite('a');
  await peers.begin('c', 'join', line, '--name', 'c', '--data', 'c', ...at(3));
  expect(readFileSync(`/proc/${peers.processOf('c')}/cmdline`, 'utf8')).not.toContain(line.slice(4, 40));
  expect(await peers.selfman('a', 'status', '--wait')).toMatch(/^b +b +alive +\S+ +west /m);
});

test('a peer that has lost its keys is told to join again, and keeps its data', async () => {
  await peers.end('b');
  const { out } = await peers.outcome('b', ['doctor', 'b']);
  expect(out).toMatch(/^1 +lowest .. highest .* a b c$/m);
  rmSync(join(folder, 'b/b/keys.json'));
  const { errors } = await peers.outcome('b', ['start', '--data', 'b']);
  expect(errors).toMatch(/keys\.json is missing.*selfman invite/);
  expect(errors).not.toContain('insecure');
  await peers.begin('b', 'join', await peers.invite('a'), '--data', 'b');
  expect((await peers.selfman('b', 'status', '--wait')).match(/^b +b +\w+/gm)).toEqual([
    expect.stringContaining('alive'),
  ]);
});

test('a peer that was expelled while it was down says so and exits, and nobody is told to start or recover it', async () => {
  const key = join(folder, 'ca.pem');
  writeFileSync(key, await peers.selfman('a', 'ca', '--with-key'), { mode: 0o600 });
  await peers.end('c');
  await peers.selfman('a', 'expel', 'c');
  await until('b to know', async () => /^c +c +expelled/m.test(await peers.selfman('b', 'status')) || undefined);
  for (const code of [1, 2]) {
    const started = await peers.outcome('c', ['start', '--data', 'c']);
    expect(started).toMatchObject({ code, errors: expect.stringContaining('This peer was removed from its system') });
    expect(started.out).not.toContain('--unsafe');
  }
  const advice = async () =>
    /No other peer can take the place of c\. (.*)/.exec(await peers.selfman('a', 'status'))?.[1];
  expect(await until('the advice', advice)).toBe('Add a peer with selfman invite.');
  renameSync(join(folder, 'c/c'), join(folder, 'c/expelled'));
  peers.spawn('c', 'start', '--name', 'c', '--data', 'c', '--ca', key, '--join', `127.0.0.1:${port}`, ...at(3));
  await until(
    'the advice for --ca',
    async () => /an expelled machine has it too\. Run selfman invite/.test(peers.said('c')) || undefined,
  );
});
