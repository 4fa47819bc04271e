import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { adoptFolder } from './adoption.ts';
import { Folder } from './folder.ts';

test('a folder whose files have new inodes opens again as the same peer after its adoption', () => {
  const parent = mkdtempSync(join(tmpdir(), 'selfman-adopt-'));
  const original = join(parent, 'original');
  const moved = join(parent, 'moved');
  const first = Folder.open(original, 'a');
  if (!first.ok) throw new Error(first.error);
  first.value.close();
  expect(adoptFolder(original)).toMatchObject({ ok: false, error: expect.stringContaining('start the peer with it') });
  cpSync(original, moved, { recursive: true });
  rmSync(original, { recursive: true });
  const refused = Folder.open(moved, 'a');
  expect(refused).toMatchObject({ ok: false, error: expect.stringContaining(`selfman adopt ${moved}`) });
  expect(adoptFolder(moved)).toEqual({ ok: true, value: 'a' });
  const opened = Folder.open(moved, 'b');
  if (!opened.ok) throw new Error(opened.error);
  expect([opened.value.name, opened.value.incarnation]).toEqual(['a', first.value.incarnation]);
  opened.value.close();
  expect(adoptFolder(join(parent, 'nothing')).ok).toBe(false);
  rmSync(parent, { recursive: true });
});
