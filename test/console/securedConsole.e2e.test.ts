import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Peer } from '../../dist/peer/process/index.js';
import { localPassword, localUser } from '../../src/foundation/security/index.ts';
import { ConsolePage, launchBrowser } from './consolePage.ts';

const data = mkdtempSync(join(tmpdir(), 'selfman-console-'));
let peer: Peer;
let browser: Browser;
let admin: ConsolePage;
let readerPassword = '';

/** The login is also in the address, as in a bookmark. The options answer when the browser would ask again. */
function openAs(username: string, password: string): Promise<ConsolePage> {
  return ConsolePage.open(browser, `https://${username}:${password}@${peer.http}/`, {
    httpCredentials: { username, password },
    ignoreHTTPSErrors: true,
  });
}

beforeAll(async () => {
  const starting = Peer.start({ name: 'a', data, secure: true, redis: '127.0.0.1:0', http: '127.0.0.1:0' });
  [peer, browser] = await Promise.all([starting, launchBrowser()]);
  for (const key of ['shop:1', 'staff:1']) await peer.store.put(key, 'stored');
  admin = await openAs(localUser, localPassword(JSON.parse(readFileSync(join(data, 'keys.json'), 'utf8'))));
});

afterAll(async () => {
  await browser?.close();
  await peer?.stop();
  rmSync(data, { recursive: true });
});

test('an administrator adds a user and invites a machine, and the audit trail has both', async () => {
  await admin.visit('Users');
  await admin.sees('Audit trail');
  await expect.poll(async () => (await peer.status()).reservedCell?.leader, { timeout: 60_000 }).toBe('a');
  await admin.act('Add a user', { Name: 'reader', Role: 'read', Keys: 'shop:*' });
  await admin.outcome('User reader is stored.');
  readerPassword = (await admin.page.getByRole('group', { name: 'New login' }).textContent())!.split(' ').at(-1)!;
  await admin.act('Invite a machine');
  await admin.sees(/^selfman join \S{40}/);
  await admin.sees('selfman token create', admin.card('Tokens'));
  await admin.sees('asked to add or change the user reader.', admin.card('Audit trail'));
  await admin.sees('asked to invite a machine.', admin.card('Audit trail'));
  expect(await admin.accessibilityProblems()).toEqual([]);
  await admin.picture('users');
  expect(admin.complaints).toEqual([]);
});

test('a read-only user sees only its keys, is offered no change, and is refused one', async () => {
  // The keys of others fill the first pages of a scan.
  await Promise.all(Array.from({ length: 60 }, (_, i) => peer.store.put(`other:${i}`, '')));
  const reader = await openAs('reader', readerPassword);
  await reader.sees('User reader, read-only.', reader.page.getByRole('banner'));
  for (const view of await reader.page.getByRole('navigation').getByRole('link').allTextContents()) {
    await reader.visit(view);
    await reader.page.getByRole('region').first().waitFor();
    await reader.page.getByText('Loading …').first().waitFor({ state: 'detached' });
    const buttons = await reader.page.getByRole('button').allTextContents();
    expect([view, buttons.filter((text) => !['Earlier', 'Watch changes', 'Show'].includes(text))]).toEqual([view, []]);
  }
  await reader.visit('Data');
  await reader.page.getByRole('link', { name: 'shop:1' }).click();
  await reader.sees('"stored"');
  expect(await reader.page.getByText(/staff|Edit|Delete/).count()).toBe(0);
  const replies = await reader.page.evaluate(async () => {
    const body = JSON.stringify([
      ['SET', 'shop:1', 'x'],
      ['GET', 'staff:1'],
      ['ACL', 'SETUSER', 'reader', '+@all'],
    ]);
    return (await fetch(`${location.origin}/commands`, { method: 'POST', body })).json();
  });
  expect(replies).toEqual(Array(3).fill({ error: expect.stringMatching(/^NOPERM/) }));
  expect(reader.complaints).toEqual([]);

  await admin.act('Remove user reader');
  await admin.outcome('User reader is removed.');
  await reader.sees('The peer no longer accepts your login.');
});
