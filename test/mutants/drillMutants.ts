import type { Check } from '../drill/verdict.ts';
import type { Mutation } from './workshop.ts';

interface DrillMutant extends Mutation {
  /** The check of the drill that must fail, and a part of its message. */
  readonly check: Check;
  readonly violation: string;
  readonly faults: string;
}

export const drillMutants: readonly DrillMutant[] = [
  {
    name: 'a new instance does not find the uploads',
    file: 'apps/runner/volumes/replicatedVolume.ts',
    find: 'claim.isOpen = true;',
    // Jobs claim the folder too, and would break the instance that runs.
    replace:
      "claim.isOpen = true; if (!claim.isRun) process.getBuiltinModule('fs').rmSync(mounted.files.path + '/uploads', { recursive: true, force: true });",
    faults: 'release',
    check: 'lost',
    violation: 'uploads lost',
  },
  {
    name: 'failed requests are no condition',
    file: 'peer/health/limits.ts',
    find: 'export const failedShareMax = ',
    replace: 'export const failedShareMax = 1 + ',
    faults: 'failing-requests',
    check: 'unnamed',
    violation: 'not named by the status or an alert',
  },
  {
    name: 'a program restarts only after an hour',
    file: 'apps/runner/instance/program.ts',
    find: 'await pause(waitMs * ',
    replace: 'await pause(3_600_000 * ',
    faults: 'crashing-worker',
    check: 'unrecovered',
    violation: 'worker fails',
  },
  {
    name: 'a disk with gigabytes free counts as full',
    file: 'peer/health/limits.ts',
    find: 'export const fullDiskBytes = ',
    replace: 'export const fullDiskBytes = 1_024 * ',
    faults: 'none',
    check: 'falseAlerts',
    violation: 'disk-full/a fired',
  },
];
