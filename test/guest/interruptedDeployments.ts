import { retried } from './guest.ts';
import type { AppName, GuestApps } from './guestApps.ts';
import type { GuestServer } from './guestServer.ts';
import { durationOf, losePowerDuring, momentsIn } from './powerLoss.ts';

/** Cuts the power during `count` deployments of new versions. A confirmed one must stay, and another must be repeatable. */
export async function interruptDeployments(
  guest: { readonly server: GuestServer; readonly apps: GuestApps },
  app: AppName,
  count: number,
): Promise<void> {
  const { apps } = guest;
  const deploy = () => apps.deploy(app);

  await apps.prepare(app);
  const durationMs = await durationOf(apps, deploy);

  for (const momentMs of momentsIn(durationMs, count)) {
    const version = await apps.prepare(app);

    // The same files again meet whatever the power loss has left of them.
    if ((await losePowerDuring(guest, momentMs, deploy)) === 'interrupted') await deploy();
    await retried(() => apps.expectVersion(app, version));
  }
}
