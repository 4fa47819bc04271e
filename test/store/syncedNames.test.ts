import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';

const entryPoint = pathToFileURL(resolve(import.meta.dirname, '../../dist/foundation/world/real/index.js'));

/** Starts a peer's platform in a new folder and prints the path of everything that was synced, in order, and which names were there then. */
const starts = (data: string) => `import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
const synced = {};
const note = (file) => {
  const path = fs.readlinkSync('/proc/self/fd/' + file);
  if (fs.statSync(path).isDirectory()) synced[path] = fs.readdirSync(path);
};
const { fsync, fsyncSync } = fs;
fs.fsync = (file, done) => (note(file), fsync(file, done));
fs.fsyncSync = (file) => (note(file), fsyncSync(file));
syncBuiltinESMExports();
const { openPlatform } = await import('${entryPoint}');
const opened = await openPlatform({ data: '${data}', name: 'a', listen: '127.0.0.1:0', log: { note: () => {} } });
await opened.value.close();
console.log(JSON.stringify(synced));`;

test('the name of every folder and file of a new peer is synced in the folder that holds it', () => {
  const root = mkdtempSync(join(tmpdir(), 'selfman-names-'));
  try {
    const data = join(root, 'peers/a');
    const { stdout } = spawnSync(process.execPath, ['--input-type=module', '--eval', starts(data)]);
    const synced = JSON.parse(String(stdout)) as Record<string, readonly string[]>;
    expect(synced[root]).toContain('peers');
    expect(synced[join(root, 'peers')]).toContain('a');
    expect(synced[data]).toEqual(expect.arrayContaining(['identity.json', 'holder', 'journal', 'state']));
    expect(synced[join(data, 'state')]).toContain('data.mdb');
    expect(synced[join(data, 'holder')]).toContain('data.mdb');
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
});
