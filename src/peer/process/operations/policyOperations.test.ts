import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { PolicyReport } from '../../../management/httpApi/index.ts';
import { Peer, type PeerOptions } from '../index.ts';

let data: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'selfman-policy-'));
});

afterEach(() => {
  rmSync(data, { recursive: true });
});

function start(name: string, options: Partial<PeerOptions> = {}, said?: string[]): Promise<Peer> {
  const progress = said && ((text: string) => void said.push(text));
  return Peer.start({ name, data: join(data, name), http: '127.0.0.1:0', ...options }, progress);
}

async function ask({ http }: Peer, path: string, body?: string | Uint8Array<ArrayBuffer>): Promise<[number, string]> {
  const response = await fetch(`http://${http}${path}`, body === undefined ? {} : { method: 'PUT', body });
  return [response.status, await response.text()];
}

async function settingsOf(peer: Peer): Promise<Record<string, string>> {
  const report = JSON.parse((await ask(peer, '/policy'))[1]) as PolicyReport;
  return Object.fromEntries(report.settings.map(({ name, value, from }) => [name, `${value}, ${from}`]));
}

test('a policy holds for the cells of a running peer and after its restart, and before its options', async () => {
  const options = { memberDeadMs: 5_000, splitBytes: 2 ** 30 };
  const first = await start('a', options);
  const memberDeadMs = async (): Promise<number> => (await first.status()).self.memberDeadMs;
  expect(await settingsOf(first)).toMatchObject({ 'guardrails.member-dead': '5 s, option', scrub: '24 h, default' });
  const document = 'guardrails:\n  member-dead: 90 s # a slow network\n';
  const change = 'guardrails.member-dead: 60 s (default) -> 90 s\n';
  expect(await ask(first, '/policy?check', document)).toEqual([200, change]);
  expect(await ask(first, '/policy', document)).toEqual([
    200,
    `${change}Version 1 of the policy is stored for all peers.\n`,
  ]);
  expect(await ask(first, '/policy', document)).toEqual([
    200,
    expect.stringMatching(/^Nothing was changed: version 1 /),
  ]);
  await expect.poll(memberDeadMs).toBe(90_000);
  await first.stop();

  const said: string[] = [];
  const again = await start('a', options, said);
  await expect.poll(() => said.at(-1)).toMatch(/so the option memberDeadMs is ignored/);
  expect(await settingsOf(again)).toMatchObject({
    'guardrails.member-dead': '90 s, policy',
    'guardrails.split-size': '1 GB, option',
  });
  expect(await ask(again, '/policy?text')).toEqual([200, document]);
  await again.stop();
});

test('a document cannot end backups or alerts by leaving them out', async () => {
  const peer = await start('a');
  const first = `backup: { folder: ${data}, keep: 1 }\nalerts: { webhook: "http://${peer.http}/hook" }\n`;
  await ask(peer, '/policy', first);

  for (const path of ['/policy', '/policy?check'])
    expect(await ask(peer, path, 'scrub: 5 h')).toEqual([409, expect.stringContaining('backup: none\nalerts: none')]);
  expect(await ask(peer, '/policy?text')).toEqual([200, first]);

  expect((await ask(peer, '/policy', 'backup: none\nalerts: none'))[0]).toBe(200);
  expect(await settingsOf(peer)).toMatchObject({ 'backup.folder': 'none, default', 'alerts.webhook': 'none, default' });
  await peer.stop();
});

test('an invalid document changes nothing, and the answer has all its problems', async () => {
  const peer = await start('a');
  const lines = [
    'line 1, column 8: Invalid scrub: 5. Did you mean 5 h?',
    'line 2, column 1: Unknown setting gaols. Did you mean goals?',
  ];
  const [status, problems] = await ask(peer, '/policy', 'scrub: 5\ngaols: {}\n');
  expect([status, ...problems.trim().split('\n')]).toEqual([
    400,
    ...lines.map((line) => expect.stringContaining(line)),
  ]);
  expect(await ask(peer, '/policy', '#'.repeat(65_537))).toEqual([400, expect.stringContaining('more than 64 KB')]);
  expect(await ask(peer, '/policy', Uint8Array.of(0xff))).toEqual([400, expect.stringContaining('not UTF-8')]);
  expect(await ask(peer, '/policy?text')).toEqual([200, expect.stringContaining('#cpu: 70%')]);
  await peer.stop();
});

test('without a majority the policy can be neither read nor set, and the answer says so', async () => {
  const first = await start('a');
  const second = await start('b', { join: [first.address] });
  const known = async () => (await second.status()).reservedCell?.copy?.role;
  await expect.poll(known).toBe('learner');
  await first.stop();
  expect(await ask(second, '/policy')).toEqual([503, expect.stringMatching(/^The policy is not available: /)]);
  expect(await ask(second, '/policy', 'scrub: 1 h')).toEqual([503, expect.stringMatching(/Try again later\.\n$/)]);
  await second.stop();
});
