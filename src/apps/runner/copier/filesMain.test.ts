import { execFileSync, execSync, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readAttributes, writeAttributes } from './attributes.ts';
import { FileTree } from './fileTree.ts';

/** user::rwx, user:1234:r-x, group::r-x, mask::r-x, other::--- */
const aclHex = '0200000001000700ffffffff02000500d204000004000500ffffffff10000500ffffffff20000000ffffffff';
const acl = Buffer.from(aclHex, 'hex').toString('latin1');
const attributes = [
  { path: '.', name: 'user.empty', value: '' },
  { path: 'a', name: 'system.posix_acl_default', value: acl },
  { path: 'a', name: 'user.id', value: '7' },
  { path: 'a/note', name: 'user.bytes', value: '\0\xff\n' },
  { path: 'shared', name: 'system.posix_acl_access', value: acl },
];

const main = resolve('dist/apps/runner/copier/filesMain.js');
/** A process of an application cannot write to its read-only files. */
const withoutRights = process.getuid() === 0 ? ['setpriv', '--bounding-set=-all', '--inh-caps=-all'] : [];

test.each([['--xattrs'], ['--xattrs --acls']])(
  'put and get keep the attributes, ACLs and hard links of tar %s',
  (options) => {
    const cwd = mkdtempSync(join(tmpdir(), 'selfman-files-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    execSync('mkdir -p in/a kept out; echo x > in/a/note; chmod 444 in/a/note; ln in/a/note in/hard; touch in/shared', {
      cwd,
    });
    writeAttributes(new FileTree(join(cwd, 'in')), attributes, expect.unreachable);

    const env = { ...process.env, SELFMAN_FOLDER: join(cwd, 'kept'), TMPDIR: cwd };
    const files = (words: string[], input?: Buffer) => {
      const [program, ...rest] = [...withoutRights, process.execPath, main, ...words];
      const { stdout, stderr } = spawnSync(program, rest, { env, input });
      expect(String(stderr)).toBe('');
      return stdout;
    };

    files(['put', 'sub', 'stopped'], execSync(`tar ${options} -czf - -C in .`, { cwd }));
    execFileSync('tar', ['--xattrs', '--xattrs-include=*', '-xzpof', '-', '-C', 'out'], {
      cwd,
      input: files(['get', 'sub']),
    });

    for (const copy of [join(cwd, 'kept/sub'), join(cwd, 'out')]) {
      const found = readAttributes(new FileTree(copy), ['.', 'a', 'a/note', 'shared'], expect.unreachable);
      expect(new Set(found), copy).toEqual(new Set(attributes));
      expect(statSync(join(copy, 'hard')).nlink).toBe(2);
    }

    const losses: string[] = [];
    writeAttributes(new FileTree(cwd), [{ path: 'out', name: 'unknown.kind', value: '' }], (text) => losses.push(text));
    expect(losses).toEqual([expect.stringMatching(/unknown.kind.* is not copied/)]);
  },
);

test('an interrupted put leaves no draft', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'selfman-files-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const kept = join(cwd, 'kept');
  mkdirSync(kept);

  // It breaks off, but only after gzip has filled its buffer.
  writeFileSync(join(cwd, 'large'), randomBytes(900_000));
  const archive = execSync('tar -czf - large', { cwd }).subarray(0, 800_000);

  const put = spawn(process.execPath, [main, 'put', '.', 'stopped'], { env: { ...process.env, SELFMAN_FOLDER: kept } });
  await new Promise((resolve) => put.stdin.write(archive, resolve));
  await expect.poll(() => readdirSync(kept, { recursive: true }).length).toBeGreaterThan(2);
  put.kill();
  await once(put, 'exit');

  expect(readdirSync(kept)).toEqual([]);
});
