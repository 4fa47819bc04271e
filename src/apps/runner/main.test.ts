import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunnerSettings } from './messages.ts';

const program = join(import.meta.dirname, '../../../dist/apps/runner/main.js');

test('a runner starts if the peer writes its messages to a file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-runner-'));
  const log = openSync(join(folder, 'log'), 'w');
  const settings: RunnerSettings = { folder: join(folder, 'apps'), ingress: [], relayHost: '127.0.0.1', keys: '' };
  const runner = fork(program, [JSON.stringify(settings)], { stdio: ['ignore', log, log, 'ipc'], execArgv: [] });
  const ended = once(runner, 'exit');
  const first = await Promise.race([once(runner, 'message'), ended]);
  expect(first).toEqual([expect.objectContaining({ kind: 'report', problem: '' }), undefined]);
  runner.disconnect();
  await ended;
  closeSync(log);
  rmSync(folder, { recursive: true });
});
