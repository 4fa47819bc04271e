import { setTimeout as pause } from 'node:timers/promises';
import type { StoreAccess } from '../../../apps/hosting/index.ts';
import type { VirtualProcess } from '../../../sdk/virtualTime/index.ts';
import { appName, storeName, volumeName } from '../applications.ts';
import { stepMs, storeTimeoutMs, turnPauseMs } from '../limits.ts';
import type { Machine, Surroundings } from '../machine.ts';
import type { DataModel } from '../runner/dataModel.ts';
import { writeCommand } from '../store/storeWrites.ts';
import { waitFor } from '../waitFor.ts';
import type { MountModel } from './mountModel.ts';
import type { AppWrite, Author } from './writeJournal.ts';

/** The machine of a writer. */
export interface WriterHost {
  readonly machine: Machine;
  readonly process: VirtualProcess;
  readonly data: DataModel;
  readonly world: Surroundings;
  readonly storeAccess: StoreAccess;
}

export interface WriterInit {
  readonly author: Author;
  /** Missing if it has no volume. */
  readonly mount?: MountModel | undefined;
  isAlive(): boolean;
}

/** Models a program that writes a file, a row and a counter. It begins each only after the one before is done. */
export class Writer {
  readonly #host: WriterHost;
  readonly #init: WriterInit;

  constructor(host: WriterHost, init: WriterInit) {
    this.#host = host;
    this.#init = init;
  }

  /** Resolves with false if a write has failed. */
  async writeInTurn(): Promise<boolean> {
    const { mount, author } = this.#init;
    const writes = [
      ...(mount === undefined ? [] : [() => this.#writeFile(mount)]),
      () => this.#writeRow(),
      ...(author.task === undefined ? [] : [() => this.#writeCounter()]),
    ];

    // In a fixed order one held part would hide a fault in the hold of the one before it.
    for (const write of this.#host.process.random.shuffle(writes)) if (!(await write())) return false;
    return true;
  }

  /** Resolves when the program has ended. It makes no pause while a point is taken, where the order matters. */
  async keepWriting(): Promise<void> {
    const { data } = this.#host;
    const isTakingPoint = (): boolean => data.volumeOf(volumeName)?.record.hold !== undefined;

    while (this.#init.isAlive()) {
      if (!(await this.writeInTurn())) await pause(stepMs);

      const endMs = performance.now() + Math.random() * 2 * turnPauseMs;
      while (performance.now() < endMs && !isTakingPoint()) await pause(2 * stepMs);
    }
  }

  async #writeFile(mount: MountModel): Promise<boolean> {
    const begun = this.#now();
    const mayWait = (): boolean => this.#init.isAlive() && mount.isOpen;

    const entry = await waitFor(() => (mount.isHolding ? undefined : mount.begin({ kind: 'write' })), mayWait);
    return entry !== undefined && this.#note({ entry, part: 'folder', begun }, mount.flush(entry));
  }

  async #writeRow(): Promise<boolean> {
    const { data, world } = this.#host;
    const database = this.#init.isAlive() ? data.databaseOf(appName) : undefined;
    if (database === undefined) return false;

    const { server, hold, record } = database;
    const entry = server.commit()!;
    const isConnected = (): boolean =>
      this.#init.isAlive() && data.databaseOf(appName) === database && database.record!.term === record!.term;
    const reply = waitFor(() => (hold.isHolding ? undefined : world.ledger.acknowledgementOf(entry)), isConnected);

    return this.#note({ entry, part: 'database', begun: this.#now() }, reply.then(Boolean));
  }

  async #writeCounter(): Promise<boolean> {
    const { machine, process, world, storeAccess } = this.#host;
    if (!this.#init.isAlive() || !storeAccess.isOpen(storeName, performance.now())) return false;

    const entry = world.ledger.newEntry();
    const caller = { node: machine, process, instance: this.#init.author.task! };
    const storeEpoch = storeAccess.epochOf(storeName);
    const call = { command: writeCommand(storeName, entry), timeoutMs: storeTimeoutMs, tag: 0, storeEpoch };
    const reply = new Promise<boolean>((resolve) =>
      world.keys.call(caller, call, ({ kind }) => resolve(kind === 'done')),
    );

    return this.#note({ entry, part: 'store', begun: this.#now() }, reply);
  }

  async #note(begun: Omit<AppWrite, 'author'>, reply: Promise<boolean>): Promise<boolean> {
    const write: AppWrite = { ...begun, author: this.#init.author };
    this.#host.world.ledger.writes.add(write);

    const isDone = (await reply) && this.#init.isAlive();
    if (isDone) write.acknowledged = this.#now();
    return isDone;
  }

  #now(): number {
    return this.#host.world.ledger.writes.tick();
  }
}
