import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { KeptLogs } from './keptLogs.ts';
import { keptLogMs, keptLogsMax } from './limits.ts';

let folder: string;
let logs: KeptLogs;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-kept-'));
  logs = new KeptLogs(folder, (name) => name === 'shop.web.1');
});

afterEach(() => rmSync(folder, { recursive: true }));

/** Creates a log that was last written `agoMs` ago. */
function printed(name: string, agoMs: number): void {
  mkdirSync(join(folder, name, 'home'), { recursive: true });
  writeFileSync(join(folder, name, 'log'), 'done\n');
  const atS = (Date.now() - agoMs) / 1_000;
  utimesSync(join(folder, name, 'log'), atS, atS);
}

test('only the log of an ended task stays, and nothing if it had no output', async () => {
  printed('shop.web.2', 0);
  writeFileSync(join(folder, 'shop.web.2/log.1'), 'before\n');
  mkdirSync(join(folder, 'shop.quiet.3/home'), { recursive: true });
  mkdirSync(join(folder, '.removed-1'));
  writeFileSync(join(folder, '.removed-1/log'), 'of a runner that crashed while it deleted this\n');
  for (const name of readdirSync(folder)) logs.keep(name);
  await expect.poll(() => readdirSync(folder, { recursive: true }).sort()).toEqual(['shop.web.2', 'shop.web.2/log']);
});

test('logs are removed after a day, and a job that runs each minute does not push out the others', async () => {
  printed('shop.web.1', 2 * keptLogMs);
  printed('shop.web.2', 2 * keptLogMs);
  printed('shop.web.3', keptLogMs / 2);
  for (let i = 0; i < keptLogsMax + 2; i++) printed(`shop.tick@2026-12-21T03:${10 + i}Z`, (60 - i) * 60_000);
  logs.removeOld();
  await expect.poll(() => readdirSync(folder)).toHaveLength(keptLogsMax + 2);
  const stays = ['web.1', 'web.2', 'web.3', 'tick@2026-12-21T03:11Z', 'tick@2026-12-21T03:12Z'];
  expect(stays.map((id) => existsSync(join(folder, `shop.${id}`)))).toEqual([true, false, true, false, true]);
});

test('an access log keeps its older files', () => {
  printed('shop.requests', 0);
  writeFileSync(join(folder, 'shop.requests/log.1'), 'before\n');
  logs.keep('shop.requests');

  expect(existsSync(join(folder, 'shop.requests/log.1'))).toBe(true);
});
