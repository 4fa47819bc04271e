import { afterAll, beforeAll, beforeEach } from 'vitest';
import { GuestApps } from './guestApps.ts';
import { GuestServer } from './guestServer.ts';

/** The time limit of a test in the guest, or of its setup, which may have to build the image. Steps have shorter limits. */
export const guestMsMax = 2_400_000;

/**
 * Returns a guest that serves the three applications to all tests of a file, and reports on each failure.
 * `share`: adds files to its second disk.
 */
export function guestForTests(share?: (folder: string) => Promise<unknown>): { server: GuestServer; apps: GuestApps } {
  const server = new GuestServer();
  const apps = new GuestApps(server);

  beforeAll(async () => {
    await share?.(server.shared);
    await server.install();
    await apps.deployAll();
  }, guestMsMax);

  beforeEach(({ onTestFailed }) => onTestFailed(async () => console.error(await server.report()), guestMsMax));
  afterAll(() => server.remove(), guestMsMax);

  return { server, apps };
}
