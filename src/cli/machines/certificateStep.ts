import { type CertificateOrders, letsEncrypt } from '../../management/httpApi/index.ts';
import { turnOrdersOff, turnOrdersOn } from '../apps/certificates.ts';
import { fetchJson } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import type { ManagedSystem } from './managedSystem.ts';
import type { Step } from './step.ts';

export interface CertificateFlags {
  /** False with `--no-certificates`. */
  readonly certificates?: boolean;
  readonly acmeDirectory?: string;
}

/**
 * Returns the step by which a system gets HTTPS. A system with applications gets it only on request: behind a proxy that
 * speaks plain HTTP to it, the redirect to HTTPS would never end.
 */
export async function certificateStep(system: ManagedSystem, flags: CertificateFlags): Promise<Step | undefined> {
  const { certificates = true, acmeDirectory } = flags;
  if (!certificates) return { text: 'order no certificates', run: () => turnOrdersOff(system.flags) };

  const directory = acmeDirectory ?? letsEncrypt;
  if (!URL.canParse(directory)) throw new Exit(2, `Invalid --acme-directory ${directory}. Use a URL.`);

  const hadLogin = system.hasLogin;
  // A system that cannot answer keeps what it has. Its status then names the command.
  if (acmeDirectory === undefined && hadLogin && (await isDecided(system).catch(() => true))) return undefined;

  const authority = directory === letsEncrypt ? "Let's Encrypt (https://letsencrypt.org/repository/)" : directory;
  return {
    text: `accept the terms of ${authority}, and get a certificate for each public domain. Behind a proxy of your own, add --no-certificates`,
    run: async () => {
      // A second laptop gets its login only now.
      const mayBeDecided = acmeDirectory === undefined && !hadLogin;
      if (!mayBeDecided || !(await isDecided(system))) await turnOrdersOn({ directory }, system.flags);
    },
  };
}

async function isDecided({ flags }: ManagedSystem): Promise<boolean> {
  const orders = await fetchJson<CertificateOrders>('/certificate-orders', flags);

  return orders !== 'unset' || (await fetchJson<readonly unknown[]>('/apps', flags)).length > 0;
}
