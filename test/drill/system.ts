import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundledProgram } from '../fixtures/testBed/bundledProgram.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { killProcessesIn } from '../fixtures/testBed/namespaceProcesses.ts';
import { TestBed } from '../fixtures/testBed/testBed.ts';
import { WallClock } from '../fixtures/testBed/wallClock.ts';
import { FreezableDisk } from './freezableDisk.ts';
import { Hardware } from './hardware.ts';
import { History } from './history.ts';
import { HubAccess } from './hubAccess.ts';
import { backupEveryMs, commandMsMax } from './limits.ts';
import { type Defect, Outside } from './outside.ts';
import { UpdatedBox } from './updates.ts';

export const membersMin = 3;

/** The system under test, with its application and its surroundings. */
export class System {
  readonly bed = new TestBed({ machines: membersMin + 2 });
  readonly history = new History();
  readonly outside = new Outside(this.history);
  readonly hub = new HubAccess(this.bed);
  readonly backupDisk = new FreezableDisk(join(this.bed.folder, 'backup-disk'));
  readonly backupFolder = join(this.backupDisk.folder, 'backups');
  /** The machines that belong to the system, and get requests. */
  readonly members: Machine[] = this.bed.machines.slice(0, membersMin);
  readonly spares: Machine[] = this.bed.machines.slice(membersMin);
  /** The time at which the first release was live. */
  liveMs = 0;
  /** Missing if the container is built from its Dockerfile. */
  readonly box: UpdatedBox | undefined;
  readonly #hardware = new Map<Machine, Hardware>();
  readonly #hasRepository: boolean;
  #releases = 0;

  constructor({ hasRepository, hasRegistry }: { hasRepository: boolean; hasRegistry: boolean }) {
    this.box = hasRegistry ? new UpdatedBox(this.bed) : undefined;
    this.#hasRepository = hasRepository;
  }

  async start(checkout: string): Promise<void> {
    const { bed, hub } = this;

    for (const machine of bed.machines) {
      this.#hardware.set(machine, new Hardware(machine));
      machine.clock = new WallClock(join(machine.home, 'clock'));
    }
    await bed.startSystem(checkout, membersMin);
    await hub.open(this.outside);

    const repository = this.#hasRepository ? join(this.backupDisk.folder, 'repository') : undefined;
    const policy = {
      backup: { folder: this.backupFolder, repository, every: `${backupEveryMs} ms`, keep: 2 },
      alerts: { webhook: `http://${hub.outsideAddress}/alerts` },
    };
    mkdirSync(this.backupFolder);
    writeFileSync(join(bed.first.home, 'policy.yaml'), JSON.stringify(policy));
    await bed.first.selfman('policy set policy.yaml');
    if (this.#hasRepository) await bed.first.selfman('backups key');

    await (this.box?.deploy(bed.first) ?? deployContainer(bed.first));
    await this.deploy(bed.first);
    this.liveMs = performance.now();
  }

  hardwareOf(machine: Machine): Hardware {
    return this.#hardware.get(machine)!;
  }

  /** Deploys a new release from a machine. Throws unless it goes live. */
  async deploy(machine: Machine, defects: readonly Defect[] = []): Promise<void> {
    await this.writeRelease(machine, defects);
    await machine.selfman('deploy ./shop', commandMsMax);
  }

  async writeRelease(machine: Machine, defects: readonly Defect[]): Promise<void> {
    this.#releases++;
    const release = { number: this.#releases, outside: this.hub.outsideAddress, defects };

    const folder = join(machine.home, 'shop');
    cpSync(join(import.meta.dirname, 'app'), folder, { recursive: true });
    writeFileSync(join(folder, 'release.json'), JSON.stringify(release));
    writeFileSync(join(folder, 'bank.mjs'), await bundledProgram(join(import.meta.dirname, 'bank/server.ts')));
  }

  async remove(): Promise<void> {
    const hardware = [...this.#hardware.values()];

    // A process that waits for a frozen disk cannot be killed.
    await Promise.all([this.backupDisk.thaw(), ...hardware.map((one) => one.repair())]);
    await Promise.all(this.bed.machines.map(({ namespace }) => killProcessesIn(namespace)));

    try {
      await Promise.all(hardware.map((one) => one.remove()));
      this.backupDisk.remove();
    } finally {
      await this.bed.remove();
    }
  }
}

async function deployContainer(machine: Machine): Promise<void> {
  const folder = join(machine.home, 'box');
  cpSync(join(import.meta.dirname, 'box'), folder, { recursive: true });
  cpSync('/bin/busybox', join(folder, 'busybox'));

  await machine.selfman('deploy ./box', commandMsMax);
}
