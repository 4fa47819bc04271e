import type { Browser } from 'playwright-core';
import { expect } from 'vitest';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { ConsolePage } from './consolePage.ts';

/** Adds a user to the system of a test bed, and opens the console with that login. */
export async function logIn(browser: Browser, machine: Machine, username: string, role: string): Promise<ConsolePage> {
  const added = await machine.selfman(`user add ${username} --role ${role}`);
  const httpCredentials = { username, password: new URL(/rediss:\S+/.exec(added)![0]).password };

  return ConsolePage.open(browser, `https://${machine.host}:8401/`, { httpCredentials, ignoreHTTPSErrors: true });
}

/** Checks that no page of an application offers a change. Returns all that the peer has sent for them. */
export async function lookAsReader(reader: ConsolePage, app: string): Promise<string> {
  const { page } = reader;
  const bodies: Promise<string>[] = [];
  page.on('response', (response) => {
    // The page drops its open requests when the test closes it.
    if (response.request().resourceType() === 'fetch') bodies.push(response.text().catch(() => 'dropped'));
  });

  await reader.visit('Applications');
  await reader.card('All applications').waitFor();
  expect(await page.getByRole('link', { name: 'New application' }).count()).toBe(0);
  await reader.visitApp(app);

  for (const tab of await reader.tabs.allTextContents()) {
    await reader.visitTab(tab);
    await page.getByText('Loading …').first().waitFor({ state: 'detached' });

    const controls = await page.locator('main :is(button, input, textarea):not(.marks *)').allTextContents();
    expect([tab, controls.filter((text) => text !== 'Earlier')]).toEqual([tab, []]);
    await reader.picture(`reader-${app}-${tab}`);
  }

  expect(reader.complaints).toEqual([]);
  return (await Promise.all(bodies)).join();
}
