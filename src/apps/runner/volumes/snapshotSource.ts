import { readFileSync } from 'node:fs';
import { attempt } from '../../../foundation/base/index.ts';
import type { DataContext } from '../data/index.ts';
import {
  type BackupSource,
  type FilesAtRest,
  findEngines,
  planDumps,
  storeDumps,
  tryDumps,
  UnloadableDump,
} from '../folders/index.ts';
import type { Owner } from '../machine/index.ts';
import type { VolumeUser } from '../workload/index.ts';
import { clockMarginMs } from './limits.ts';
import type { Mount } from './mounts/mount.ts';
import { VolumeFiles } from './volumeFiles.ts';
import type { VolumeSpace } from './volumeSpace.ts';

export interface SnapshotHost {
  readonly mount: Mount;
  readonly live: VolumeFiles;
  readonly space: VolumeSpace;
  newSnapshot(): Mount;
  isolation(): Owner['isolation'];
  containers(): readonly VolumeUser[];
  log(line: string): void;
}

/** VOL-8: a backup reads a snapshot, which is what a power loss would leave. The application goes on meanwhile. */
export class SnapshotSource implements BackupSource {
  readonly #context: DataContext;
  readonly #host: SnapshotHost;
  /** The servers whose dumps could not be loaded. */
  readonly #savedAsFiles = new WeakSet<VolumeUser>();
  /** The write counter at the last backup that has succeeded; undefined without one during this mount. */
  #savedWrites: string | undefined;
  /** The sparse file that the log has named. */
  #namedSparse: string | undefined;

  constructor(context: DataContext, host: SnapshotHost) {
    this.#context = context;
    this.#host = host;
  }

  isolation(): Owner['isolation'] {
    return this.#host.isolation();
  }

  hasChanged(): boolean {
    return this.#savedWrites === undefined || this.#savedWrites !== this.#countWrites();
  }

  withFiles<T>(signal: AbortSignal, save: (files: FilesAtRest) => Promise<T>): Promise<T> {
    return this.#host.space.withoutTrims(() => this.#withSnapshot(signal, save));
  }

  async #withSnapshot<T>(signal: AbortSignal, save: (files: FilesAtRest) => Promise<T>): Promise<T> {
    await this.#host.live.sync(signal);

    // A write between the count and the snapshot only costs another backup.
    const writes = this.#countWrites();
    const wholeMs = Date.now() - clockMarginMs;
    const mount = this.#host.newSnapshot();

    try {
      await mount.open();
      if (this.isolation() === 'container') await this.#replaceByDumps(mount, signal);

      const untilMs = Date.now();
      const files = new VolumeFiles(this.#context, mount);
      const bytes = await files.measure(signal);
      const holeBytes = await this.#measureHoles(files, signal);
      const saved = await save({ parent: mount.folder.own, bytes, holeBytes, wholeMs, untilMs, isSpread: false });

      this.#savedWrites = writes;
      return saved;
    } catch (error) {
      throw mount.signal.aborted ? new Error(`its snapshot has ended: ${mount.signal.reason.message}`) : error;
    } finally {
      await mount.close();
    }
  }

  /** Returns undefined without sparse files. restic reads their holes, so the log explains a slow backup. */
  async #measureHoles(files: VolumeFiles, signal: AbortSignal): Promise<number | undefined> {
    const sparse = await files.findSparse(signal);
    const [largest] = sparse;
    if (largest === undefined) return undefined;

    if (largest.path !== this.#namedSparse) {
      const megabytes = Math.round(largest.holeBytes / 2 ** 20);
      this.#host.log(
        `${JSON.stringify(largest.path)} is a sparse file. Each backup reads its ${megabytes} MB of holes.`,
      );
      this.#namedSparse = largest.path;
    }

    return sparse.reduce((sum, { holeBytes }) => sum + holeBytes, 0);
  }

  /** Returns the kilobytes that the file system has written to its device; undefined after its end. */
  #countWrites(): string | undefined {
    return attempt(() => readFileSync(`${this.#host.mount.settings}/session_write_kbytes`, 'utf8'));
  }

  async check(files: string, signal: AbortSignal): Promise<void> {
    if (this.isolation() !== 'container') return;

    try {
      await tryDumps(files, () => this.#host.containers(), signal);
    } catch (error) {
      if (error instanceof UnloadableDump) this.#saveAsFiles(error);
      throw error;
    }
  }

  #saveAsFiles({ server, message }: UnloadableDump): void {
    this.#savedAsFiles.add(server);
    this.#host.log(`Until the database is restarted, its backups have its files instead of a dump: ${message}`);
  }

  async #replaceByDumps(mount: Mount, signal: AbortSignal): Promise<void> {
    const files = new VolumeFiles(this.#context, mount);
    const servers = this.#host.containers().filter((one) => !this.#savedAsFiles.has(one));
    const dumps = await planDumps(await findEngines(files.path, true, []), servers, signal);

    for (const { path } of dumps) await files.empty(path);
    await storeDumps(this.#context.machine, mount.folder, dumps, signal);
  }
}
