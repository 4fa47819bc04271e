import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { WrittenLayers } from './drivers/index.ts';
import type { Backend } from './ingress/backend.ts';
import { Workloads } from './instance/workloads.ts';
import { Machine } from './machine/machine.ts';
import { TaskList } from './taskList.ts';
import type { Task } from './workload/task.ts';

let data: string;
let run: string;
let tasks: TaskList;
/** Instances wait for the addresses of other services until this is called. */
let tellServices: () => void;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'selfman-tasks-'));
  run = join(data, 'apps/run');
  mkdirSync(join(data, 'apps/releases/one'), { recursive: true });
  mkdirSync(run);
  for (const name of ['shop.lost.1', 'shop.web.1']) {
    mkdirSync(join(run, name, 'home'), { recursive: true });
    writeFileSync(join(run, name, 'log'), 'before the crash\n');
  }
  const services = new Promise<ReadonlyMap<string, string>>((resolve) => {
    tellServices = () => resolve(new Map());
  });
  const machine = new Machine({ data, folder: run, isSecured: false }, () => undefined);
  const layers = new WrittenLayers(join(data, 'apps/written'), { links: { serve: () => undefined } });
  tasks = new TaskList(run, new Workloads({ machine, layers, servicesFor: () => services }));
});

afterEach(async () => {
  tasks.follow([]);
  await expect.poll(() => tasks.report.instances).toEqual([]);
  rmSync(data, { recursive: true });
});

function task(id: string, command: string, more: Partial<Task> = {}): Task {
  const archive = join(data, 'apps/releases/one.tgz');
  return {
    app: 'shop',
    id,
    service: id.split('.')[0]!,
    release: 1,
    files: '',
    kind: 'instance',
    command,
    archive,
    path: '',
    check: '',
    environment: {},
    secrets: {},
    stores: {},
    uses: [],
    memoryBytes: 2 ** 28,
    stopMs: 5_000,
    isolation: 'any',
    isOnce: true,
    ...more,
  };
}

const states = (): readonly string[] => tasks.report.instances.map(({ id, state }) => `${id} ${state}`);
/** Without the times of its lines. */
const logOf = (id: string): string => readFileSync(join(run, `shop.${id}`, 'log'), 'utf8').replaceAll(/^\S+Z /gm, '');

test('a worker that is requested again while it stops restarts after it has stopped', async () => {
  const worker = task('work.1', 'trap "sleep 1; echo end; exit" TERM; echo begin; while :; do sleep 0.1; done');
  tellServices();
  tasks.follow([worker]);
  await expect.poll(() => logOf('work.1')).toBe('begin\n');
  tasks.follow([]);
  tasks.follow([worker]);
  expect(states()).toEqual(['work.1 stopping']);
  await expect.poll(states).toEqual(['work.1 starting']);
  await expect.poll(() => logOf('work.1')).toMatch(/end\nThe instance was stopped.\nbegin\n$/);
});

test.each([
  ['work.1', 'instance', 'any'],
  ['work.1', 'instance', 'none'],
  ['job@1', 'command', 'any'],
] as const)('%s (%s, isolation %s) can open /dev/stdout and /dev/stderr', async (id, kind, isolation) => {
  tellServices();
  tasks.follow([task(id, 'echo out > /dev/stdout; echo error >> /dev/stderr; exec sleep 60', { kind, isolation })]);

  await expect.poll(() => logOf(id).trim().split('\n').sort()).toEqual(['error', 'out']);
});

/** Whether a process sleeps for this time. */
function sleeps(seconds: string): boolean {
  return readdirSync('/proc').some((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8') === `sleep\0${seconds}\0`;
    } catch {
      return false;
    }
  });
}

test('a task that is stopped during its preparation never starts', async () => {
  const [program, command, other] = [1, 2, 3].map((i) => `${process.pid}.${i}`) as [string, string, string];
  const open = { isolation: 'none' } as const;
  tasks.follow([
    task('work.1', `exec sleep ${program}`, open),
    task('job@1', `exec sleep ${command}`, { ...open, kind: 'command' }),
  ]);
  tasks.follow([task('other.1', `exec sleep ${other}`, open)]);
  await expect.poll(states).toEqual(['other.1 preparing']);
  tellServices();
  await expect.poll(() => sleeps(other)).toBe(true);
  expect([sleeps(program), sleeps(command)]).toEqual([false, false]);
});

test('the files of a crashed runner are removed, except the logs', async () => {
  tellServices();
  tasks.follow([task('web.1', 'echo after it; exec sleep 60')]);
  await expect.poll(() => readdirSync(join(run, 'shop.lost.1'))).toEqual(['log']);
  await expect.poll(() => logOf('web.1')).toBe('before the crash\nafter it\n');
});

test('a restarted instance still reports why it exited', async () => {
  tellServices();
  const command = 'test -e $HOME/been && exec sleep 60; touch $HOME/been; echo "Error: no table"; exit 1';
  tasks.follow([task('web.1', command)]);
  const restarted = (): unknown =>
    tasks.report.instances.find(({ restarts, state }) => restarts > 0 && state !== 'failing');
  const problem = 'exit code 1, Error: no table';
  await expect.poll(restarted).toMatchObject({ state: 'starting', problem });
  await expect.poll(restarted).toMatchObject({ state: 'ready', problem });
});

test('a run that fails says why', async () => {
  tellServices();
  tasks.follow([task('prepare@v1', 'echo "Error: no table"; exit 2', { kind: 'command' })]);
  const ended = { state: 'ended', problem: 'exit code 2, Error: no table' };
  await expect.poll(() => tasks.report.instances[0]).toMatchObject(ended);
});

/** Sends a response that never ends. */
const endless = `require('node:http').createServer((request, response) => {
  if (request.url === '/check') response.writeHead(503).end();
  else setInterval(() => response.write('more'), 10);
}).listen(process.env.PORT, '127.0.0.1')`;

test('an open download does not block the graceful shutdown of an instance', async () => {
  tellServices();
  const command = `exec ${process.execPath} -e "${endless}"`;
  tasks.follow([task('web.1', command, { check: '/check', stopMs: 500 })]);
  const web = tasks.backends[0] as Backend;
  const front = createServer(async (request, response) => {
    if ((await web.serve(request, response, {})) === 'again') response.writeHead(503).end();
  }).listen(0, '127.0.0.1');
  await expect.poll(() => front.listening).toBe(true);
  const address = `http://127.0.0.1:${(front.address() as AddressInfo).port}`;
  await expect.poll(async () => (await fetch(address)).status).toBe(200);
  tasks.follow([]);
  await expect.poll(states).toEqual([]);
  front.closeAllConnections();
  front.close();
});

test('the runner reports no free space if its disk is gone', () => {
  expect(tasks.report.hasRoom).toBeTypeOf('boolean');
  rmSync(run, { recursive: true });
  expect(tasks.report.hasRoom).toBe(false);
  mkdirSync(run);
});

test('a command gets the input of its client, even binary input, and need not read all of it', async () => {
  tellServices();
  const run = (id: string, command: string, printed: Buffer[]): Promise<number> =>
    tasks.run({ kind: 'command', task: task(id, command, { kind: 'command' }), hasInput: true }, (chunk, isError) => {
      if (!isError) printed.push(chunk);
      tasks.onClientEvent({ kind: 'taken', id });
    });
  const printed: Buffer[] = [];
  const bytes = Buffer.from(Array.from({ length: 200_000 }, (_, i) => i % 256));
  const copied = run('run-2', 'echo a warning >&2; exec cat', printed);
  await tasks.read({ kind: 'input', id: 'run-2', bytes: bytes.toString('base64') });
  await tasks.read({ kind: 'input', id: 'run-2', bytes: '' });
  expect([await copied, Buffer.concat(printed).equals(bytes)]).toEqual([0, true]);
  const ended = run('run-3', 'exec head -c 1', []);
  void tasks.read({ kind: 'input', id: 'run-3', bytes: bytes.toString('base64') });
  expect(await ended).toBe(0);
});

test('a slow client gets all that a command has printed before it ended', async () => {
  tellServices();
  const printed: Buffer[] = [];
  const order = { kind: 'command', task: task('run-4', 'head -c 130000 /dev/zero', { kind: 'command' }) } as const;
  const code = tasks.run({ ...order, hasInput: false }, (chunk) => {
    printed.push(chunk);
    setTimeout(() => tasks.onClientEvent({ kind: 'taken', id: 'run-4' }), 1_200);
  });
  expect([await code, Buffer.concat(printed).length]).toEqual([0, 130_000]);
});

test('a command prints as fast as its client reads, and ends when that leaves', async () => {
  tellServices();
  let pieces = 0;
  const code = tasks.run(
    { kind: 'command', task: task('run-1', 'exec yes', { kind: 'command' }), hasInput: false },
    () => {
      pieces++;
    },
  );
  await expect.poll(() => pieces).toBe(1);
  tasks.onClientEvent({ kind: 'taken', id: 'run-1' });
  await expect.poll(() => pieces).toBe(2);
  tasks.onClientEvent({ kind: 'left', id: 'run-1' });
  expect(await code).toBeGreaterThan(0);
});

test('a build changes its folder, with the variables of a process and a larger heap', async () => {
  const folder = join(data, 'apps/build-1/app');
  mkdirSync(folder, { recursive: true });
  const command = 'echo $APP_NAME $NODE_ENV $NODE_OPTIONS > built; exit 3';
  const build = { kind: 'build', app: 'shop', id: 'build-1', command, folder, secrets: {} } as const;

  expect(await tasks.run({ kind: 'command', task: build, hasInput: false }, () => undefined)).toBe(3);
  expect(readFileSync(join(folder, 'built'), 'utf8')).toBe('shop production --max-old-space-size=3072\n');
});

test('BUILD-1: a build gets its secrets as variables, and its output has them masked', async () => {
  const folder = join(data, 'apps/build-2/app');
  mkdirSync(folder, { recursive: true });
  const command = 'printf %s "$KEY" > built; printf "the first-"; sleep 0.1; echo line; echo "$KEY" >&2; printf fir';
  const secrets = { KEY: 'first-line\nsecond-line' };
  const build = { kind: 'build', app: 'shop', id: 'build-2', command, folder, secrets } as const;
  const shown = { output: '', errors: '' };

  const code = await tasks.run({ kind: 'command', task: build, hasInput: false }, (chunk, isError) => {
    shown[isError ? 'errors' : 'output'] += chunk;
    tasks.onClientEvent({ kind: 'taken', id: build.id });
  });

  expect([code, readFileSync(join(folder, 'built'), 'utf8')]).toEqual([0, secrets.KEY]);
  expect(shown).toEqual({ output: 'the ***\nfir', errors: '***\n' });
});

test('SLOW-2: programs with a slow page or a migration start, and one that does nothing gets twice the time', async () => {
  const serve = (delayMs: number) =>
    `exec ${process.execPath} -e 'http.createServer((_, r) => setTimeout(() => r.end(), ${delayMs})).listen(process.env.PORT, "127.0.0.1")'`;
  const late = { check: '/', firstStartMs: 100 };
  const reportOf = (id: string) => tasks.report.instances.find((one) => one.id === id);

  tellServices();
  tasks.follow([
    task('slow.1', serve(2_500), { check: '/' }),
    task('migrating.1', `echo migrating; sleep 5; ${serve(0)}`, { ...late, hasData: true }),
    task('idle.1', 'exec sleep 600', late),
  ]);

  for (const id of ['slow.1', 'migrating.1'])
    await expect.poll(() => reportOf(id)).toMatchObject({ state: 'ready', restarts: 0 });
  expect(logOf('migrating.1')).toContain('It gets more time');
  await expect.poll(() => logOf('idle.1')).toMatch(/within 0.1 s.*within 0.2 s/s);
});
