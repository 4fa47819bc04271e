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
import { type DatabaseFiles, DatabaseModel } from './databaseModel.ts';
import { FolderModel } from './folderModel.ts';

/** Models the copies of all databases and folders on one machine, from its start to its crash. */
export class DataModel {
  repository: RepositoryOrder | undefined;
  readonly #machine: Machine;
  readonly #random: Random;
  readonly #world: Surroundings;
  /** By the ids of the data. */
  readonly #databases = new Map<string, DatabaseModel>();
  readonly #folders = new Map<string, FolderModel>();

  constructor(machine: Machine, random: Random, world: Surroundings) {
    this.#machine = machine;
    this.#random = random;
    this.#world = world;
  }

  get states(): Pick<MachineData, 'databases' | 'folders'> {
    const dueMs = this.repository?.dueMs;
    const saved = dueMs === undefined ? {} : { repository: stateOfRound(dueMs) };

    return {
      databases: Object.fromEntries(
        [...this.#databases].map(([id, { state }]) => [id, state?.backup ? { ...state, ...saved } : state!]),
      ),
      folders: Object.fromEntries(
        [...this.#folders].map(([id, { state }]) => [id, state.hasData ? { ...state, ...saved } : state]),
      ),
    };
  }

  serverOf(id: string): PostgresModel | undefined {
    return this.#databases.get(id)?.server;
  }

  folderOf(name: string): FolderModel | undefined {
    return [...this.#folders.values()].find(({ record }) => record.name === name);
  }

  /** Returns the server to which the gate of this machine leads the clients of an application now. */
  primaryOf(app: string): PostgresModel | undefined {
    const records = [...this.#databases.values()].map(({ record }) => record!);
    const record = records.find(({ name }) => partsOfDataName(name).app === app);
    const server = record && this.#machine.reach(record.primary, record.id);

    return server?.acceptsClients && server.state!.term === record!.term ? server : undefined;
  }

  follow({ databases, folders, deleted }: DataOrder): void {
    const machine = this.#machine;

    for (const order of databases) {
      const { id } = order.record;
      if (!this.#databases.has(id)) this.#databases.set(id, new DatabaseModel(this.#filesOf(id), this.#world));
      this.#databases.get(id)!.follow(order);
    }

    for (const { record } of folders) {
      const { id } = record;
      if (!this.#folders.has(id)) this.#folders.set(id, new FolderModel(record, machine, this.#random, this.#world));
      this.#folders.get(id)!.follow(record);
    }

    for (const id of deleted)
      for (const holder of [this.#databases, this.#folders, machine.databases, machine.folders]) holder.delete(id);
  }

  step(): void {
    for (const database of this.#databases.values()) database.step();
  }

  /** Writes the files of a database that has no record yet. */
  install({ id, lineage }: Database, log: readonly number[]): void {
    this.#filesOf(id).disk = { lineage, log: [...log], timeline: 1, promotedIn: 0 };
  }

  #filesOf(id: string): DatabaseFiles {
    const { scheduler, ledger } = this.#world;
    const machine = this.#machine;

    const files: DatabaseFiles = machine.databases.get(id) ?? {
      name: machine.name,
      random: this.#random.fork(),
      disk: undefined,
      restored: undefined,
      isFull: false,
      nowMs: () => scheduler.elapsedMs,
      newEntry: () => ledger.newEntry(),
      reach: (peer) => machine.reach(peer, id),
      onAcknowledged: (_term, log, position) => ledger.onAcknowledged({ lineage: files.disk!.lineage, log, position }),
    };

    machine.databases.set(id, files);
    return files;
  }
}
