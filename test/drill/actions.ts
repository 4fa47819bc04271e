import type { Random } from '../../src/foundation/base/index.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { killProcessesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { commandMsMax, upgradeMsMax } from './limits.ts';
import type { Defect } from './outside.ts';
import { cancelRelease, cancelRestore, overlapReleases } from './overlaps.ts';
import { restoreBeside } from './restores.ts';
import { membersMin, type System } from './system.ts';
import { tell } from './timeline.ts';

/** An action of an operator. On a green system it must succeed. */
export interface Action {
  readonly name: string;
  /** It can be repeated after a failure, so it also runs during faults. */
  readonly isRepeatable?: boolean;
  /** It counts as a fault for check 4. */
  readonly canAlert?: boolean;
  /** The peers that it restarts. For check 2 they are faulty while it runs. */
  readonly restarts?: 'own' | 'all';
  readonly run: (system: System, machine: Machine, random: Random) => Promise<void>;
}

export const actions: readonly Action[] = [
  { name: 'release', isRepeatable: true, run: (system, machine) => system.deploy(machine) },
  {
    name: 'bad-release',
    canAlert: true,
    async run(system, machine, random) {
      const defect = random.pick<Defect>(['web exits', 'worker exits']);
      const refusal = await system.deploy(machine, [defect]).catch((error: Error) => error);
      if (refusal === undefined) throw new Error(`A release in which ${defect} went live.`);

      tell('action', refusal.message);

      // The condition `rollback` lasts until the next deployment.
      await system.deploy(machine);
    },
  },
  {
    name: 'rollback',
    async run(system, machine) {
      await system.deploy(machine);
      await machine.selfman('rollback shop', commandMsMax);
    },
  },
  { name: 'restore', run: restoreBeside },
  { name: 'overlapping-releases', run: overlapReleases },
  { name: 'cancelled-release', canAlert: true, run: cancelRelease },
  { name: 'cancelled-restore', run: cancelRestore },
  { name: 'update', run: ({ box }, machine) => box!.update(machine) },
  { name: 'bad-update', run: ({ box }, machine) => box!.refuseUpdate(machine) },
  {
    name: 'mistaken-removal',
    canAlert: true,
    async run(_system, machine, random) {
      const app = random.pick(['shop', 'box']);

      await machine.selfman(`apps remove ${app}`, commandMsMax);
      await machine.selfman(`apps restore ${app}`, commandMsMax);
    },
  },
  {
    name: 'join',
    async run(system, machine) {
      if (system.spares.length === 0) await leave(system, machine);

      await join(system);
    },
  },
  {
    name: 'leave',
    async run(system, machine) {
      if (system.members.length === membersMin) await join(system);

      await leave(system, machine);
    },
  },
  {
    name: 'reboot',
    canAlert: true,
    restarts: 'own',
    async run(_system, machine) {
      await machine.selfman(`drain ${machine.name}`, commandMsMax);

      await machine.powerOff();
      await machine.powerOn();
    },
  },
  {
    name: 'upgrade',
    canAlert: true,
    restarts: 'all',
    async run({ bed }, machine) {
      const file = await packNext(bed.folder, { version: `9.0.${Math.round(performance.now())}` });

      await machine.selfman(`upgrade ${file}`, upgradeMsMax);
    },
  },
  {
    name: 'bad-upgrade',
    canAlert: true,
    restarts: 'all',
    async run({ bed }, machine) {
      const file = await packNext(bed.folder, { version: '9.9.9', beforeStart: 'throw new Error("a defect")' });

      const outcome = await machine.selfman(`upgrade ${file}`, upgradeMsMax).catch((error: Error) => error.message);
      if (!/all peers run the old version.*a defect/.test(outcome)) throw new Error(outcome);
    },
  },
  {
    name: 'key-rotation',
    isRepeatable: true,
    async run({ hub }, machine) {
      await machine.selfman('ca rotate', commandMsMax);

      hub.trust(await machine.selfman('ca'));
    },
  },
];

async function join({ members, spares }: System): Promise<void> {
  const machine = spares.shift()!;
  await machine.join(members[0]!);

  members.push(machine);
  tell('action', `${machine.name} has joined`);
}

async function leave(system: System, machine: Machine): Promise<void> {
  system.members.splice(system.members.indexOf(machine), 1);
  await machine.selfman('leave', commandMsMax);

  // Once the command has returned, an operator may dispose of the machine.
  await killProcessesIn(machine.namespace);
  system.hardwareOf(machine).disk.wipe();

  system.spares.push(machine);
  tell('action', `${machine.name} has left`);
}
