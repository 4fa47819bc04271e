import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../src/foundation/base/index.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { signalProcessesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { replaceCrashedRelease } from './crashedRelease.ts';
import type { FolderLoss, Span } from './history.ts';
import { cutOffServesMs, folderLagMs } from './limits.ts';
import { deleteLostPoints } from './lostPoints.ts';
import type { Defect } from './outside.ts';
import type { System } from './system.ts';

export interface Fault {
  readonly name: string;
  /** The number of machines that it hits. */
  readonly victims: number;
  /** The range of its length. */
  readonly seconds: readonly [number, number];
  /** Returns the times in which a kept folder on a victim may lose writes that were not synced. */
  readonly folderLosses?: (beginning: Span, endMs: number) => FolderLoss[];
  /** Begins the fault, and returns the function that ends it. */
  readonly begin: (system: System, victims: readonly Machine[], random: Random) => Promise<() => unknown>;
  /** Takes the steps that the manual advises after the fault. The drill repeats it until the system is green. */
  readonly cleanUp?: (system: System) => Promise<void>;
}

const quarantineDelayMs = 20_000;
/** A forgotten time zone, a day, and nearly as much as TLS allows. */
const clockErrorsMs = [7_200_000, 86_400_000, 300 * 86_400_000];
const anyLength = [5, 80] as const;
/** Long enough for check 2. */
const overAMinute = [72, 80] as const;

const asCrash = ({ startMs, endMs }: Span): Span[] => [{ startMs: startMs - folderLagMs, endMs }];
const asCutOff = ({ startMs, endMs }: Span): Span[] => [
  { startMs: startMs - folderLagMs, endMs: endMs + cutOffServesMs },
];
/** The application outlives its peer or its disk for a moment, and loses its own last seconds. */
const asLateCrash = (beginning: Span): FolderLoss[] =>
  asCutOff(beginning).map((span) => ({ ...span, lengthMsMax: folderLagMs }));
/** A machine that continues after a standstill is cut off until it has reached the others. */
const asStandstill = (beginning: Span, endMs: number): FolderLoss[] => [
  ...asLateCrash(beginning),
  { startMs: endMs, endMs: endMs + cutOffServesMs },
];

/** A starved machine is cut off from the moment at which it no longer reaches the store, which the drill cannot see. */
const asLateCutOff = ({ startMs }: Span, endMs: number): FolderLoss[] => [
  { startMs: startMs - folderLagMs, endMs: endMs + cutOffServesMs, lengthMsMax: folderLagMs + cutOffServesMs },
];

const powerOff: Fault['begin'] = async (_system, victims) => {
  await Promise.all(victims.map((victim) => victim.powerOff()));

  return () => Promise.all(victims.map((victim) => victim.powerOn()));
};

function stopPeer(signal: NodeJS.Signals): Fault['begin'] {
  return async (_system, [victim]) => {
    await victim!.stopPeer(signal);

    return () => victim!.startPeer();
  };
}

/** In half of the cases it hits the manager, whose clock decides most. */
function stepClock(direction: 1 | -1): Fault['begin'] {
  return async ({ bed }, [victim], random) => {
    const errorMs = direction * random.pick(clockErrorsMs);
    const manager = (await victim!.status()).reservedCell?.leader;
    const { clock } = random.chance(0.5) && manager ? bed.machine(manager) : victim!;
    clock!.setError(errorMs);

    return () => clock!.setError(0);
  };
}

function switchOn(...defects: Defect[]): Fault['begin'] {
  return async ({ outside }, _victims, random) => {
    outside.defects.add(random.pick(defects));

    return () => outside.defects.clear();
  };
}

export const faults: readonly Fault[] = [
  { name: 'crash', victims: 1, seconds: anyLength, folderLosses: asCrash, begin: powerOff },
  { name: 'two-crashes', victims: 2, seconds: overAMinute, folderLosses: asCrash, begin: powerOff },
  { name: 'killed-peer', victims: 1, seconds: [1, 20], folderLosses: asLateCrash, begin: stopPeer('SIGKILL') },
  { name: 'stopped-peer', victims: 1, seconds: [1, 20], begin: stopPeer('SIGTERM') },
  {
    name: 'pause',
    victims: 1,
    seconds: anyLength,
    folderLosses: asStandstill,
    async begin(_system, [victim]) {
      signalProcessesIn(victim!.namespace, 'SIGSTOP');

      return () => signalProcessesIn(victim!.namespace, 'SIGCONT');
    },
  },
  {
    name: 'cut-link',
    victims: 2,
    seconds: anyLength,
    async begin({ bed }, [one, other]) {
      bed.network.cut(one!.name, other!.name);

      return () => bed.network.heal();
    },
  },
  {
    name: 'cut-off',
    victims: 1,
    seconds: anyLength,
    folderLosses: asCutOff,
    async begin({ bed, members }, [victim]) {
      for (const other of members) if (other !== victim) bed.network.cut(victim!.name, other.name);

      return () => bed.network.heal();
    },
  },
  {
    name: 'full-disk',
    victims: 1,
    seconds: [30, 80],
    async begin(system, [victim]) {
      const { disk } = system.hardwareOf(victim!);
      disk.fill();

      return () => disk.relieve();
    },
    cleanUp: deleteLostPoints,
  },
  {
    name: 'hanging-disk',
    victims: 1,
    seconds: [30, 80],
    folderLosses: asStandstill,
    async begin(system, [victim]) {
      const hardware = system.hardwareOf(victim!);
      await hardware.disk.freeze();

      return () => hardware.repair();
    },
  },
  {
    name: 'hanging-backup-disk',
    victims: 0,
    seconds: overAMinute,
    async begin({ backupDisk }) {
      await backupDisk.freeze();

      return () => backupDisk.thaw();
    },
  },
  {
    name: 'starved-processor',
    victims: 1,
    seconds: [30, 80],
    folderLosses: asLateCutOff,
    async begin(system, [victim], random) {
      const hardware = system.hardwareOf(victim!);
      hardware.limitProcessor(random.between(2, 6));

      return () => hardware.repair();
    },
  },
  {
    name: 'harmful-machine',
    victims: 1,
    seconds: [120, 140],
    async begin({ outside }, [victim]) {
      outside.defects.add(`web exits on ${victim!.address}`);

      return async () => {
        outside.defects.clear();

        // Only a machine that ran the service is quarantined, and that may just be happening.
        await pause(quarantineDelayMs);
        const isQuarantined = (await victim!.selfman('status --json')).includes(`quarantine/${victim!.name}`);
        if (isQuarantined) await victim!.selfman(`readmit ${victim!.name}`);
      };
    },
    cleanUp: replaceCrashedRelease,
  },
  {
    name: 'slow-connections',
    victims: 1,
    seconds: overAMinute,
    async begin(_system, [victim]) {
      const client = victim!.spawn(`node '${join(import.meta.dirname, 'slowClient.mjs')}'`);

      return () => client.kill('SIGKILL');
    },
  },
  { name: 'clock-ahead', victims: 1, seconds: [30, 80], begin: stepClock(1) },
  { name: 'clock-behind', victims: 1, seconds: [30, 80], begin: stepClock(-1) },
  {
    name: 'crashing-program',
    victims: 0,
    seconds: overAMinute,
    begin: switchOn('web exits', 'files exits'),
    cleanUp: replaceCrashedRelease,
  },
  {
    name: 'crashing-worker',
    victims: 0,
    seconds: overAMinute,
    begin: switchOn('worker exits'),
    cleanUp: replaceCrashedRelease,
  },
  { name: 'failing-requests', victims: 0, seconds: overAMinute, begin: switchOn('web fails', 'files fails') },
  // Two runs fail.
  { name: 'failing-job', victims: 0, seconds: [122, 125], begin: switchOn('report exits') },
];
