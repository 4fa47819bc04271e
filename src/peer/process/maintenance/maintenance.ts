import type { Log } from '../../../foundation/world/index.ts';
import type { UpgradeReport } from '../../../management/httpApi/index.ts';
import { ProgramFolder } from '../../folder/index.ts';
import { Drain, type DrainHost } from './drain.ts';
import { DrainLock } from './drainLock.ts';
import { type Installer, PackageStore } from './packageStore.ts';
import { observeSystem, type SystemAccess } from './systemObserver.ts';
import { UpgradeAdmin } from './upgradeAdmin.ts';
import { UpgradeLoop } from './upgradeLoop.ts';
import type { ProgramHost } from './upgradeSteps.ts';

export interface MaintenanceHost extends Pick<DrainHost, 'name' | 'setDrained'> {
  readonly data: string;
  readonly log: Log;
  readonly install: Installer;
}

/** The drain of this peer, and its part in upgrades. */
export class Maintenance {
  readonly drain: Drain;
  readonly upgrades: UpgradeAdmin;
  readonly packages: PackageStore;
  readonly #peer: SystemAccess;
  readonly #host: MaintenanceHost;
  readonly #folder: ProgramFolder;
  readonly #stop = new AbortController();
  #loop: UpgradeLoop | undefined;

  constructor(peer: SystemAccess, host: MaintenanceHost) {
    this.#peer = peer;
    this.#host = host;
    this.#folder = new ProgramFolder(host.data);

    const lock = new DrainLock(peer.root.records, host.name);
    this.drain = new Drain({
      ...host,
      lock,
      observe: () => observeSystem(peer),
      commands: () => peer.apps.runner?.commands ?? [],
    });
    this.upgrades = new UpgradeAdmin(peer);
    this.packages = new PackageStore(peer, this.#folder, host.install);
  }

  get canUpgrade(): boolean {
    return this.#loop !== undefined;
  }

  get currentUpgrade(): UpgradeReport | undefined {
    return this.#loop?.current;
  }

  /** Resolves when no drain from before the start is left. */
  async followUpgrades(program: ProgramHost): Promise<void> {
    const { name, log } = this.#host;
    const { drain, packages, upgrades: admin } = this;
    const parts = { name, program, drain, packages, admin, peer: this.#peer, folder: this.#folder };
    const loop = new UpgradeLoop({ ...parts, stopped: this.#stop.signal }, log);
    this.#loop = loop;

    // The lock of a drain before the restart may not have expired yet.
    await drain.undo();
    void loop.run();
  }

  stop(): void {
    this.#stop.abort();
    this.drain.stop();
  }
}
