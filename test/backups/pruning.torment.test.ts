import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { contentsOf } from '../fixtures/rigs/copiedFolder.ts';
import { snapshot } from '../fixtures/rigs/snapshots.ts';

test('a restore succeeds although a pruning moves its data meanwhile', { timeout: 300_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-pruning-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [address, source, target] = ['restic', 'source', 'target'].map((name) => join(folder, name));
  const repository = new Repository({ address, password: 'ab' });
  await repository.prepare();

  mkdirSync(source);
  for (let i = 0; i < 200; i++) writeFileSync(join(source, String(i)), randomBytes(500_000));
  const first = await repository.save(snapshot(1), source);
  for (let i = 0; i < 200; i += 2) rmSync(join(source, String(i)));
  const second = await repository.save(snapshot(2), source);

  const restoring = repository.restore(second.id, target);
  await vi.waitUntil(() => existsSync(target), { timeout: 60_000, interval: 1 });
  const pid = Number(execFileSync('pgrep', ['-P', String(process.pid), 'restic']));
  process.kill(pid, 'SIGSTOP');
  await repository.remove([first.id]).finally(() => process.kill(pid, 'SIGCONT'));

  await restoring;
  expect(contentsOf(target)).toEqual(contentsOf(source));
});
