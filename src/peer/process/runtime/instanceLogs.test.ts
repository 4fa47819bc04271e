import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { InstanceLogs } from './instanceLogs.ts';

let folder: string;
let logs: InstanceLogs;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-logs-'));
  logs = new InstanceLogs(folder);
});

afterEach(() => rmSync(folder, { recursive: true }));

function printed(name: string, text: string): void {
  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, 'log'), text);
}

/** The last lines of each log of the shop, as a client reads them. */
async function last(lines: number): Promise<Readonly<Record<string, string>>> {
  const all = await logs.list('shop', lines);
  return Object.fromEntries(all.map(({ id, from }) => [id, String(logs.read('shop', id)!.subarray(from))]));
}

test('a client finds the last lines of each log of an application, however long it is', async () => {
  const long = Array.from({ length: 50_000 }, (_, i) => `line ${i}\n`);
  printed('shop.web.1', long.join(''));
  printed('shop.tick@2026-12-21T03:00Z', 'one\ntwo\nhalf');
  printed('shopping.web.1', 'of another application\n');
  mkdirSync(join(folder, 'shop.run-1'));
  const job = 'tick@2026-12-21T03:00Z';
  expect(await last(2)).toEqual({ 'web.1': 'line 49998\nline 49999\n', [job]: 'two\nhalf' });
  expect(await last(0)).toEqual({ 'web.1': '', [job]: '' });
  expect(await last(20_000)).toEqual({ 'web.1': long.slice(-20_000).join(''), [job]: 'one\ntwo\nhalf' });
  expect(await last(60_000)).toMatchObject({ 'web.1': long.join('') });
});

test('a log leads to no other file', async () => {
  writeFileSync(join(folder, 'secret'), 'secret');
  mkdirSync(join(folder, 'shop.web.1'));
  symlinkSync(join(folder, 'secret'), join(folder, 'shop.web.1/log'));
  expect([await logs.list('shop', 1), logs.read('shop', 'web.1'), logs.read('shop', '../x')]).toEqual([
    [],
    undefined,
    undefined,
  ]);
});
