import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Peer } from '../../dist/peer/process/index.js';
import { jobsOf } from '../../src/management/autopilot/index.ts';

const anywhere = '127.0.0.1:0';
let folder: string;
let peer: Peer;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-policy-command-'));
  peer = await Peer.start({ name: 'a', data: join(folder, 'a'), listen: anywhere, redis: anywhere, http: anywhere });
});

afterAll(async () => {
  await peer?.stop();
  rmSync(folder, { recursive: true });
});

interface Outcome {
  readonly said: string;
  readonly code: number | null;
}

/** Returns the program's output and exit code. Meanwhile the peer answers in this process. */
async function selfman(words: readonly string[], input: string | Buffer = ''): Promise<Outcome> {
  const child = spawn(process.execPath, ['dist/cli/main.js', 'policy', ...words, '--http', peer.http]);
  child.stdin.on('error', () => undefined).end(input);
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (said += String(chunk)));
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  return { said: said.trim(), code };
}

test('an operator gets the template, sets a value, compares and stores it', async () => {
  expect((await selfman([])).said).toMatch(/^goals\.cpu +70% +default$[\s\S]*No policy is set/m);
  const file = join(folder, 'policy.yaml');
  writeFileSync(file, (await selfman(['--text'])).said.replace('#tune: act', 'tune: advise'));
  const change = `loops.tune: act (default) -> advise\nWith loops.tune: advise, these stop: ${jobsOf('tune')}.`;
  expect(await selfman(['diff', file])).toEqual({ said: change, code: 0 });
  expect(await selfman(['set', file])).toEqual({
    said: `${change}\nVersion 1 of the policy is stored for all peers.`,
    code: 0,
  });
  const { said } = await selfman([]);
  expect(said).toMatch(/^loops\.tune +advise +policy$/m);
  expect(said).toMatch(
    /^Loops: configure acts, heal acts, tune only advises, protect acts\.\nVersion 1 .* through a\.$/m,
  );
});

test('invalid files are refused with all problems and code 2', async () => {
  const problems = 'line 1, column 8: Invalid scrub: 9.*\nline 2, column 1: Unknown setting gaols';
  expect(await selfman(['set', '-'], 'scrub: 9\ngaols:\n')).toEqual({ said: expect.stringMatching(problems), code: 2 });
  const large = { said: expect.stringContaining('more than 64 KB'), code: 2 };
  expect(await selfman(['set', '-'], '#'.repeat(100_000))).toEqual(large);
  expect(await selfman(['diff', join(folder, 'none.yaml')])).toMatchObject({ code: 2 });
});

test('an empty document, as a failed pipe gives it, is refused, and {} returns to the defaults', async () => {
  await selfman(['set', '-'], 'loops.tune: advise');
  for (const text of ['', ' \n'])
    expect(await selfman(['set', '-'], text)).toEqual({ said: expect.stringContaining('is empty'), code: 2 });
  expect((await selfman(['set', '-'], '{}')).said).toContain('loops.tune: advise -> act');
});

test('a file that Windows saved as UTF-16 works too', async () => {
  const file = Buffer.from('\ufeffscrub: 12 h\r\n', 'utf16le');
  expect((await selfman(['diff', '-'], file)).said).toContain('scrub: 24 h (default) -> 12 h');
});
