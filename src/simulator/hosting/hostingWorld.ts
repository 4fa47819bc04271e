import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type App,
  type Database,
  type Folder,
  idOfSet,
  type RestorePoint,
  type Run,
  type Volume,
} from '../../apps/hosting/index.ts';
import { Random, reservedFrom } from '../../foundation/base/index.ts';
import type { TraceFilter } from '../../foundation/world/simulated/index.ts';
import type { OperationReport, UpgradeReport } from '../../management/httpApi/index.ts';
import type { WorkflowRecord } from '../../peer/process/workflows/index.ts';
import { Scheduler, useVirtualGlobals, VirtualProcess } from '../../sdk/virtualTime/index.ts';
import { systemRecords } from '../../store/records/index.ts';
import { Stage } from '../models/index.ts';
import { BackupModel } from './backups/backupModel.ts';
import type { ChainModel } from './backups/chainModel.ts';
import { RepositoryModel } from './backups/repositoryModel.ts';
import { Clocks } from './clocks.ts';
import { Ledger } from './ledger.ts';
import { quietMsMax, startMs, stepMs } from './limits.ts';
import { Machine, type Surroundings } from './machine.ts';
import { ImageWatch } from './points/imageWatch.ts';
import { RunLog } from './runLog.ts';
import { RunWatch } from './runWatch.ts';
import { ConsensusModel } from './store/consensusModel.ts';
import { KeyHistory } from './store/keyHistory.ts';
import { StoreModel } from './store/storeModel.ts';
import { useVirtualFiles } from './virtualFiles.ts';

/** Three machines whose peers run the real hosting code in virtual time. */
export class HostingWorld implements Surroundings {
  readonly scheduler = new Scheduler(startMs);
  readonly stage = new Stage();
  /** It has the files of all peers, until the end of `run`. */
  readonly directory = mkdtempSync(join(tmpdir(), 'selfman-world-'));
  readonly random: Random;
  readonly log: RunLog;
  readonly ledger: Ledger;
  readonly repository = new RepositoryModel();
  readonly backups: BackupModel;
  readonly machines: readonly Machine[];
  readonly consensus: ConsensusModel;
  readonly records: StoreModel;
  readonly keys: StoreModel;
  readonly history: KeyHistory;
  readonly runWatch: RunWatch;
  readonly imageWatch: ImageWatch;
  readonly clocks = new Clocks(this.scheduler);
  /** The machines can mount volumes, and `shop` has one. Set it before `run`. */
  hasVolume = false;
  /** Its policy names a repository and a backup folder. Set it before `run`. */
  hasBackups = true;
  pointBytes = 0;
  onDataUse: Surroundings['onDataUse'] = () => undefined;
  /** The faults have ended. Jobs then end at once, because waiting for them would only cost time. */
  isQuiet = false;
  /** The share of the copies of conversions that fail. */
  failureShare = 0;
  /** The process of all that is no machine. */
  readonly #outside: VirtualProcess;

  constructor(seed: number, trace?: TraceFilter) {
    this.random = new Random(seed);
    this.#outside = new VirtualProcess('outside', this.scheduler, this.random.fork());
    this.log = new RunLog(this.scheduler, trace);
    this.ledger = new Ledger(this.log);
    this.backups = new BackupModel(this.ledger, this.repository);

    this.machines = ['a', 'b', 'c'].map((name) => new Machine(name, this, this.random.fork()));
    this.consensus = new ConsensusModel(this.machines, this.random.fork(), this.log);
    this.records = new StoreModel({ from: reservedFrom, to: undefined }, this.#outside, this.consensus);
    this.keys = new StoreModel({ from: '', to: reservedFrom }, this.#outside, this.consensus);
    this.history = new KeyHistory(this.keys);
    this.runWatch = new RunWatch(this.log);
    this.imageWatch = new ImageWatch(this.ledger.writes, this.log);
  }

  /** The backups of databases, off-site and on each machine. */
  get backupPlaces(): readonly ChainModel[] {
    return [this.backups, ...this.machines.map(({ localBackups }) => localBackups)];
  }

  /** These methods return the records as they are stored now. */
  app(name: string): App | undefined {
    return this.records.read(systemRecords.apps.at(name));
  }

  runs(app: string): readonly Run[] {
    return this.records.read(systemRecords.placements.at(app))?.runs ?? [];
  }

  database(name: string): Database | undefined {
    return this.records.read(systemRecords.data.at(idOfSet('database', name))) as Database | undefined;
  }

  folder(name: string): Folder | undefined {
    return this.records.read(systemRecords.data.at(idOfSet('folder', name))) as Folder | undefined;
  }

  volume(name: string): Volume | undefined {
    return this.records.read(systemRecords.data.at(idOfSet('folder', name))) as Volume | undefined;
  }

  points(app: string): readonly RestorePoint[] {
    return this.records.read(systemRecords.points.at(app))?.points ?? [];
  }

  upgrade(): UpgradeReport | undefined {
    return this.records.read(systemRecords.upgrade);
  }

  workflows(): readonly WorkflowRecord[] {
    return this.records.list(systemRecords.workflows);
  }

  endedWorkflows(): readonly OperationReport[] {
    return this.records.list(systemRecords.endedWorkflows);
  }

  endedWorkflow(id: string): OperationReport | undefined {
    return this.records.read(systemRecords.endedWorkflows.at(id));
  }

  /** Starts the machines, and lets time pass until `body` has ended. Call it once. */
  async run<T>(body: () => Promise<T>): Promise<T> {
    const restoreGlobals = useVirtualGlobals();
    const restoreFiles = useVirtualFiles((name) => this.machines.find((one) => one.name === name)!.space.freeBytes);
    const restoreClocks = this.clocks.use();
    try {
      const result = this.#outside.enter(async () => {
        for (const machine of this.machines) machine.start();
        this.consensus.step();
        setInterval(() => this.consensus.step(), stepMs);

        return body();
      });
      const end = (): void => this.scheduler.end();
      result.then(end, end);

      this.scheduler.beginWait();
      await this.scheduler.run(() => false);
      return await result;
    } finally {
      this.scheduler.end();
      restoreClocks();
      restoreFiles();
      restoreGlobals();
      rmSync(this.directory, { recursive: true });
    }
  }

  /** Returns whether a condition has come true in time. */
  async until(holds: () => boolean, msMax = quietMsMax): Promise<boolean> {
    for (const endMs = performance.now() + msMax; performance.now() < endMs; await pause(5 * stepMs))
      if (holds()) return true;

    return false;
  }
}
