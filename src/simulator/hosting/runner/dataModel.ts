import {
  type Database,
  type DataOrder,
  type MachineData,
  partsOfDataName,
  type RepositoryOrder,
} from '../../../apps/hosting/index.ts';
import type { Random } from '../../../foundation/base/index.ts';
import type { PostgresModel } from '../../models/index.ts';
import { stateOfRound } from '../backups/backupModel.ts';
import type { Machine, Surroundings } from '../machine.ts';
import { VolumeModel } from '../points/volumeModel.ts';
import { type DatabaseFiles, DatabaseModel } from './databaseModel.ts';
import { FolderModel } from './folderModel.ts';

/** Models the copies of all databases, volumes and folders on one machine, from its start to its crash. */
export class DataModel {
  repository: RepositoryOrder | undefined;
  readonly #machine: Machine;
  readonly #random: Random;
  readonly #world: Surroundings;
  /** By the ids of the data. */
  readonly #databases = new Map<string, DatabaseModel>();
  readonly #folders = new Map<string, FolderModel>();
  readonly #volumes = new Map<string, VolumeModel>();

  constructor(machine: Machine, random: Random, world: Surroundings) {
    this.#machine = machine;
    this.#random = random;
    this.#world = world;
  }

  get states(): Pick<MachineData, 'databases' | 'folders' | 'volumes'> {
    const dueMs = this.repository?.dueMs;
    const saved = dueMs === undefined ? {} : { repository: stateOfRound(dueMs) };

    return {
      databases: Object.fromEntries(
        [...this.#databases].map(([id, { state }]) => [id, state?.backup ? { ...state, ...saved } : state!]),
      ),
      folders: Object.fromEntries(
        [...this.#folders].map(([id, { state }]) => [id, state.hasData ? { ...state, ...saved } : state]),
      ),
      ...(this.#world.hasVolume && {
        volumes: Object.fromEntries([...this.#volumes].map(([id, { state }]) => [id, state])),
      }),
    };
  }

  copyOf(id: string): DatabaseModel | VolumeModel | undefined {
    return this.#databases.get(id) ?? this.#volumes.get(id);
  }

  volumeOf(name: string): VolumeModel | undefined {
    return [...this.#volumes.values()].find(({ record }) => record.name === name);
  }

  folderOf(name: string): FolderModel | undefined {
    return [...this.#folders.values()].find(({ record }) => record.name === name);
  }

  /** Returns the server to which the gate of this machine leads the clients of an application now. */
  primaryOf(app: string): PostgresModel | undefined {
    return this.databaseOf(app)?.server;
  }

  /** Returns the copy with that server. */
  databaseOf(app: string): DatabaseModel | undefined {
    const records = [...this.#databases.values()].map(({ record }) => record!);
    const record = records.find(({ name }) => partsOfDataName(name).app === app);
    const copy = record && (this.#machine.reach(record.primary, record.id) as DatabaseModel | undefined);

    return copy?.server.acceptsClients && !copy.server.isFenced && copy.record!.term === record!.term
      ? copy
      : undefined;
  }

  follow({ databases, volumes, folders, deleted }: DataOrder): void {
    const machine = this.#machine;

    for (const order of databases) {
      const { id } = order.record;
      if (!this.#databases.has(id))
        this.#databases.set(id, new DatabaseModel(this.#filesOf(id), machine.localBackups, this.#world));
      this.#databases.get(id)!.follow(order);
    }

    for (const order of volumes) {
      const { id } = order.record;
      if (!this.#volumes.has(id)) this.#volumes.set(id, new VolumeModel(this.#filesOf(id), order, this.#world));
      this.#volumes.get(id)!.follow(order);
    }

    for (const { record } of folders) {
      const { id } = record;
      if (!this.#folders.has(id)) this.#folders.set(id, new FolderModel(record, machine, this.#random, this.#world));
      this.#folders.get(id)!.follow(record);
    }

    for (const id of deleted)
      for (const holder of [this.#databases, this.#volumes, this.#folders, machine.logs, machine.folders])
        holder.delete(id);
  }

  step(): void {
    for (const database of this.#databases.values()) database.step();
    for (const volume of this.#volumes.values()) volume.step(this.repository);
  }

  /** Writes the files of a database that has no record yet. */
  install({ id, lineage }: Database, log: readonly number[]): void {
    this.#filesOf(id).disk = { lineage, log: [...log], timeline: 1, promotedIn: 0 };
  }

  #filesOf(id: string): DatabaseFiles {
    const { scheduler, ledger, clocks } = this.#world;
    const machine = this.#machine;

    const files: DatabaseFiles = machine.logs.get(id) ?? {
      name: machine.name,
      random: this.#random.fork(),
      disk: undefined,
      restored: undefined,
      localPoints: new Set(),
      isFull: false,
      nowMs: () => scheduler.elapsedMs,
      newEntry: () => ledger.newEntry(clocks.wallMsOf(machine.name)),
      reach: (peer) => machine.reach(peer, id)?.server,
      onAcknowledged: (_term, log, position) => ledger.onAcknowledged({ lineage: files.disk!.lineage, log, position }),
    };

    machine.logs.set(id, files);
    return files;
  }
}
