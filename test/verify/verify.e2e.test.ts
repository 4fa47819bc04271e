import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { root } from '../fixtures/checkout.ts';
import { processesWith } from '../fixtures/peers/hostedApps.ts';
import { outcomeOf } from '../fixtures/peers/processes.ts';

/* Each case has a repository of its own, with `verify` and one test. */

const file = 'test/sample.torment.test.ts';
const command = ['test/verify/main.ts', 'sample'];
const patience = { timeout: 60_000 };
let folder: string;

const git = (...words: string[]) =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...words], { cwd: folder });
const verify = (...words: string[]) => outcomeOf(process.execPath, [...command, ...words], { cwd: folder });
const row = () => JSON.parse(readFileSync(join(folder, 'test/verdicts.json'), 'utf8'))[file];

function commit(cases: string, message = 'change'): void {
  const imports = "import { test } from 'vitest'; import { execSync } from 'node:child_process';";
  writeFileSync(join(folder, file), `${imports}\n${cases}`);

  git('add', '.');
  git('commit', '-qm', message);
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-verify-'));
  for (const path of ['package.json', 'vitest.config.ts', 'scripts', 'test/verify', 'test/fixtures'])
    cpSync(join(root, path), join(folder, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));

  git('init', '-q');
});

afterEach(() => rmSync(folder, { recursive: true }));

test('a pass holds until a commit changes more than the verdicts', async () => {
  commit("test('a', () => {});");
  expect(await verify()).toMatchObject({ code: 0, out: expect.stringContaining('This run: 1 passed') });

  commit("test('a', () => {});", 'only the verdicts');
  expect((await verify()).out).toContain('This run: 0 passed');

  commit("test('b', () => {});");
  expect((await verify('--list')).out).toContain(file);
  expect((await verify('--list', '--since', 'HEAD~2')).out).not.toContain(file);
});

test('a pass after a failure is flaky, until a commit names its fix', async () => {
  commit("test('a', () => { throw new Error('a bug'); });");
  expect([(await verify()).code, row().verdict]).toEqual([1, 'failed']);
  expect((await verify('--minutes', '0')).code).toBe(1);

  commit("test('a', () => {});");
  expect([(await verify()).code, row().verdict]).toEqual([1, 'flaky']);
  expect((await verify('--list')).out).toContain(`flaky: ${file}: "a" failed: a bug`);

  commit("test('b', () => {});", `fix\n\nFixes: ${file}`);
  expect([(await verify()).code, row().verdict]).toEqual([0, 'passed']);
});

test('rewording the commit on which a test has failed does not fix the test', async () => {
  commit("test('a', () => {});");
  commit("test('a', () => { if (process.env.HAS_BUG) throw new Error('a bug'); });", `fix\n\nFixes: ${file}`);
  await outcomeOf(process.execPath, command, { cwd: folder, env: { ...process.env, HAS_BUG: '1' } });
  expect(row().verdict).toBe('failed');

  git('commit', '--amend', '-qm', `reworded\n\nFixes: ${file}`);
  await verify();
  expect(row().verdict).toBe('flaky');
});

test('a failure is saved at once, and a second run is refused meanwhile', async () => {
  commit(`test('a', () => { throw new Error('a bug'); });
    test('b', () => new Promise(() => {}));`);

  const child = spawn(process.execPath, command, { cwd: folder, stdio: 'ignore' });
  await expect.poll(() => row().verdict, patience).toBe('failed');
  expect(await verify()).toMatchObject({ code: 2, errors: expect.stringContaining('Another run of verify') });

  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(row().verdict).toBe('failed');
});

test('a skipped case fails its test', async () => {
  // The skipped case is the input: it is in the sample repository.
  commit("test('a', () => {}); test.skip('b', () => {});");

  const withCi = (CI: string) => ({ cwd: folder, env: { ...process.env, CI } });
  const verified = await outcomeOf(process.execPath, command, withCi(''));
  expect(verified).toMatchObject({ code: 1, out: expect.stringContaining('"b" was skipped') });

  const direct = await outcomeOf(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', file], withCi('true'));
  expect(direct).toMatchObject({ code: 1, errors: expect.stringContaining('"b" was skipped') });
});

test('a test that hangs fails at its limit', async () => {
  commit("test('a', () => { for (;;); });");
  const script = `import { runTest } from './test/verify/testRun.ts';
    console.log(await runTest('${file}', 3, { interrupt: new AbortController().signal }));`;

  const words = ['--input-type=module', '--eval', script];
  expect((await outcomeOf(process.execPath, words, { cwd: folder })).out).toMatch(/'failed'.*limit of 3 s/);
});

test.each(['SIGINT', 'SIGKILL'] as const)('after %s a test has not passed, and has left nothing', async (signal) => {
  const link = `left${process.pid}`;
  const litter = [
    `ip netns add ${link}`,
    `ip link add ${link} type veth peer name inner netns ${link}`,
    'mkdir $TMPDIR/disk && mount -t tmpfs none $TMPDIR/disk',
    'setsid -f sleep 321',
    'echo -n $TMPDIR > draft && mv draft littered',
  ];
  commit(`test('a', () => execSync('${litter.join(' && ')} && sleep 321'));`);

  const child = spawn(process.execPath, command, { cwd: folder, stdio: 'ignore' });
  await expect.poll(() => existsSync(join(folder, 'littered')), patience).toBe(true);
  child.kill(signal);

  expect((await once(child, 'exit'))[0]).not.toBe(0);
  expect(row().verdict).toBe('interrupted');

  const paths = [readFileSync(join(folder, 'littered'), 'utf8'), `/sys/class/net/${link}`, `/run/netns/${link}`];
  await expect.poll(() => paths.filter(existsSync), patience).toEqual([]);
  expect(processesWith('sleep 321')).toEqual([]);
});
