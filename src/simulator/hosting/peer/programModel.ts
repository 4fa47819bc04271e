/** Models the packages of Selfman, their installation, and the health of the peer that runs one. */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { failure, success } from '../../../foundation/base/index.ts';
import { packageArchive } from '../../../peer/folder/index.ts';
import type { HostedApps } from '../../../peer/process/hosting/index.ts';
import type { LongOperations } from '../../../peer/process/longOperations/index.ts';
import type { MaintenanceHost, SystemAccess } from '../../../peer/process/maintenance/index.ts';
import { installMsMax } from '../limits.ts';

/** A package has nothing but its kind. */
export const packageKinds = ['good', 'uninstallable', 'crashing', 'unhealthy'] as const;
export type PackageKind = (typeof packageKinds)[number];

export function hashOfPackage(kind: PackageKind): string {
  return createHash('sha256').update(kind).digest('hex');
}

export const installPackage: MaintenanceHost['install'] = async (packed, target, { signal }) => {
  const isDone = await pause(Math.random() * installMsMax, true, { signal }).catch(() => false);
  if (!isDone) return failure('it was cancelled');
  if (Buffer.from(packed).toString() === 'uninstallable') return failure('npm has failed');

  mkdirSync(target);
  writeFileSync(join(target, packageArchive), packed);
  return success(undefined);
};

/** The only condition is that of an unhealthy package. `running`: the hash of the peer's package. */
export function healthOf(
  apps: HostedApps,
  operations: LongOperations,
  running: string | undefined,
): SystemAccess['health'] {
  const failing = { id: 'requests', kind: 'requests', cause: 'requests fail at its ingress' };
  const conditions = running === hashOfPackage('unhealthy') ? [failing] : [];

  return {
    async readStored() {
      const [reports, workflows] = await Promise.all([apps.list(), operations.listWorkflows()]);

      return {
        apps: reports.ok ? reports.value : undefined,
        workflows: workflows.ok ? workflows.value : undefined,
        streams: [],
      };
    },
    assess: async () => ({ conditions: [], survives: { failures: 1, forwarders: [] } }),
    machineReport: () => ({ conditions }),
  } as unknown as SystemAccess['health'];
}
