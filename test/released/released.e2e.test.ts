import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '../fixtures/peers/processes.ts';

/*
 * Programs, command lines and requests that were written for the released versions, and what they gave there. They change only where a release says
 * that something goes.
 */
const root = resolve(import.meta.dirname, '../..');
const released = join(root, 'test/released');
const url = 'http://127.0.0.1:8421';
const textOf = (name: string): string => readFileSync(join(released, name), 'utf8');

/** Lines of the form `CODE /PATTERN/ WHAT`. */
function casesIn(name: string): { code: number; pattern: RegExp; what: string }[] {
  const lines = textOf(name).matchAll(/^(\d+) \/(.*?)\/ (\S.*)$/gm);
  return [...lines].map(([, code, pattern, what]) => ({
    code: Number(code),
    pattern: new RegExp(pattern!, 'm'),
    what: what!,
  }));
}

let folder: string;
let cluster: ChildProcess | undefined;
let environment: NodeJS.ProcessEnv;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-released-'));
  const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { bin: { selfman: string } };
  mkdirSync(join(folder, 'bin'));
  symlinkSync(join(root, bin.selfman), join(folder, 'bin/selfman'));
  const PATH = `${join(folder, 'bin')}:${process.env['PATH']}`;
  environment = { ...process.env, PATH, DATA: join(folder, 'data'), PACKAGE: root };
  // A peer `u` first: a cluster gives it ports that hardly anybody uses.
  const anywhere = ['--listen', '127.0.0.1:0', '--redis', '127.0.0.1:0', '--http', '127.0.0.1:0'];
  await untilReady(spawned('start', '--name', 'u', '--data', join(folder, 'data/u'), ...anywhere), 'is ready').then(
    stop,
  );
  cluster = await untilReady(spawned('cluster', '--peers', '1', '--data', join(folder, 'data')), 'Ctrl-C');
});

afterAll(async () => {
  if (cluster !== undefined) await stop(cluster);
  rmSync(folder, { recursive: true, force: true });
});

function spawned(...words: string[]): ChildProcess {
  return spawn('selfman', words, { env: environment, stdio: ['ignore', 'pipe', 'inherit'] });
}

async function untilReady(child: ChildProcess, word: string): Promise<ChildProcess> {
  let said = '';
  child.stdout!.on('data', (chunk) => {
    said += chunk;
  });
  await until(`"${word}"`, async () => said.includes(word) || undefined);
  return child;
}

async function stop(child: ChildProcess): Promise<void> {
  child.kill('SIGTERM');
  await once(child, 'exit');
}

describe('programs', () => {
  const sources = join(released, 'programs');
  let built: string;

  /** In the folder of the package, which they import by its name. */
  beforeAll(() => {
    built = join(root, '.cache/released');
    const files = readdirSync(sources).map((file) => join(sources, file));
    const settings = ['--ignoreConfig', '--strict', '--module', 'nodenext', '--target', 'es2023', '--types', 'node'];
    const places = ['--rootDir', sources, '--outDir', built];
    const compiler = join(root, 'node_modules/typescript/bin/tsc');
    execFileSync(process.execPath, [compiler, ...settings, ...places, ...files], { cwd: root, stdio: 'inherit' });
  });
  afterAll(() => rmSync(built, { recursive: true, force: true }));

  const programs = readdirSync(sources).flatMap((file) => {
    const [, prints] = /^\/\/ Prints: (.*)/.exec(readFileSync(join(sources, file), 'utf8')) ?? [];
    return prints === undefined ? [] : [{ name: file.replace('.ts', ''), prints }];
  });
  test.concurrent.each(programs)('$name prints what it did', async ({ name, prints }) => {
    const { stdout } = await promisify(execFile)(process.execPath, [join(built, `${name}.js`)]);
    expect(stdout.trim()).toBe(prints);
  });

  test('there is one for each entry point', () => {
    const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
      exports: Record<string, { default: string }>;
    };
    const texts = readdirSync(sources)
      .map((file) => readFileSync(join(sources, file), 'utf8'))
      .join('');
    const isUsed = (entry: string): boolean => texts.includes(`from 'selfman${entry.slice(1)}'`);
    // An entry point with a new name is tested under its old one.
    const tested = Object.keys(exports).flatMap((entry) => (isUsed(entry) ? [exports[entry]!.default] : []));
    for (const built of Object.values(exports)) expect(tested).toContain(built.default);
  });
});

test.each(casesIn('commands.txt'))('$what', async ({ code, pattern, what }) => {
  const child = spawn('sh', ['-c', what], { cwd: folder, env: environment });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      said += chunk;
    });
  }
  const [status] = await once(child, 'close');
  expect(said).toMatch(pattern);
  expect(status).toBe(code);
});

test.each(casesIn('requests.txt'))('$what', async ({ code, pattern, what }) => {
  const [method, path] = what.split(' ');
  const response = await fetch(`${url}${path}`, { method: method! });
  expect(await response.text()).toMatch(pattern);
  expect(response.status).toBe(code);
});

test('selfman watch and GET /watch tell of a change', async () => {
  const watching = spawned('watch', 'watched', '--data', join(folder, 'data'));
  const events = (await fetch(`${url}/watch?prefix=watched`)).body!.getReader();
  let lines = '';
  let told = '';
  watching.stdout!.on('data', (chunk) => {
    lines += chunk;
  });
  await until('the change', async () => {
    execFileSync('selfman', ['redis', '-p', '6421', 'SET', 'watched', 'yes'], { env: environment });
    return lines !== '' || undefined;
  });
  while (!told.includes('"key":"watched","value":"yes"')) told += Buffer.from((await events.read()).value!).toString();
  await events.cancel();
  watching.kill();
  expect(JSON.parse(lines.split('\n')[0]!)).toMatchObject({ kind: 'put', key: 'watched', value: 'yes' });
});

test('the status and the metrics have all the fields that they had', async () => {
  const status = new Set<string>();
  const gather = (value: unknown, path: string): void => {
    status.add(path);
    if (Array.isArray(value)) for (const item of value) gather(item, `${path}[]`);
    else if (value !== null && typeof value === 'object') {
      for (const [name, part] of Object.entries(value)) gather(part, path === '' ? name : `${path}.${name}`);
    }
  };
  gather(await (await fetch(`${url}/status`)).json(), '');
  expect(
    textOf('status.txt')
      .trim()
      .split('\n')
      .filter((path) => !status.has(path)),
  ).toEqual([]);
  const metrics = await (await fetch(`${url}/metrics`)).text();
  const isThere = (name: string): boolean => new RegExp(`^${name}[ {]`, 'm').test(metrics);
  expect(
    textOf('metrics.txt')
      .trim()
      .split('\n')
      .filter((name) => !isThere(name)),
  ).toEqual([]);
});

test('selfman doctor examines the folder of a stopped peer', async () => {
  await stop(cluster!);
  cluster = undefined;
  expect(execFileSync('selfman', ['doctor', join(folder, 'data/u')], { env: environment, encoding: 'utf8' })).toContain(
    'u',
  );
});
