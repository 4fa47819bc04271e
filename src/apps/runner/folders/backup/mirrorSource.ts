import { Duplex, PassThrough } from 'node:stream';
import type { DataSet } from '../../../hosting/index.ts';
import type { Status } from '../../copier/index.ts';
import type { DataContext } from '../../data/index.ts';
import type { Owner, ProcessGroup } from '../../machine/index.ts';
import type { VolumeUser } from '../../workload/index.ts';
import { runCopier, SilentEndError } from '../copierProcess.ts';
import { planDumps } from '../engines/dumps.ts';
import type { EngineFolder } from '../engines/engineSearch.ts';
import { storeDumps } from './dumpStorage.ts';
import type { BackupSource, FilesAtRest } from './folderBackups.ts';
import { Workspace } from './workspace.ts';

export interface MirrorHost {
  isolation(): Owner['isolation'];
  /** Starts a sender that ends when its copy is complete. */
  startSender(link: Duplex, onStatus: (status: Status) => void, skipped: readonly string[]): ProcessGroup;
  engines(): Promise<readonly EngineFolder[]>;
  containers(): readonly VolumeUser[];
}

/** The copier updates a mirror like any other copy. The mirror stays, so that only changed files are read again. */
export class MirrorSource implements BackupSource {
  readonly #context: DataContext;
  readonly #host: MirrorHost;
  readonly #mirror: Workspace;

  constructor(context: DataContext, record: DataSet, host: MirrorHost) {
    this.#context = context;
    this.#host = host;
    this.#mirror = new Workspace(context, 'mirror', record);
  }

  isolation(): Owner['isolation'] {
    return this.#host.isolation();
  }

  async withFiles<T>(signal: AbortSignal, save: (files: FilesAtRest) => Promise<T>): Promise<T> {
    const engines = await this.#host.engines();
    const dumps = await planDumps(engines, this.#host.containers(), signal);
    const dumped = dumps.map(({ path }) => path);

    const { bytes = 0, isAligned } = await this.#updateMirror(dumped, signal);
    const torn = isAligned ? undefined : engines.find(({ path }) => !dumped.includes(path));
    if (torn !== undefined && this.isolation() === 'container')
      throw new Error(`${torn.engine} cannot be dumped, and its files change too much to be saved at one moment`);

    const { folder } = this.#mirror;
    const dumpBytes = await storeDumps(this.#context.machine, folder, dumps, signal).catch(async (error) => {
      await this.#mirror.remove();
      throw error;
    });

    return save({ parent: folder.own, bytes: bytes + dumpBytes, untilMs: Date.now(), isSpread: !isAligned });
  }

  removeFiles(): void {
    void this.#mirror.remove();
  }

  /** Returns the last status of the sender. */
  async #updateMirror(skipped: readonly string[], signal: AbortSignal): Promise<Status> {
    const [near, far] = linkPair();
    const sending = runCopier((onStatus) => this.#host.startSender(near, onStatus, skipped), signal).finally(() =>
      far.destroy(),
    );
    const receiving = this.#mirror.run('receive', this.#host.isolation(), signal, far).finally(() => near.destroy());

    const [sent, received] = await Promise.allSettled([sending, receiving]);
    if (sent.status === 'fulfilled') return sent.value;

    // The side that has failed first names a problem, and the other one is killed.
    const isReceiverAtFault = received.status === 'rejected' && !(received.reason instanceof SilentEndError);
    if (!isReceiverAtFault) throw sent.reason;

    // Half a mirror must not fill the disk of the application.
    await this.#mirror.remove();
    throw received.reason;
  }
}

/** Returns the two ends of a link within this process. */
function linkPair(): readonly [Duplex, Duplex] {
  const forth = new PassThrough();
  const back = new PassThrough();
  // The types of Node allow only web streams here.
  const endOf = (readable: PassThrough, writable: PassThrough): Duplex =>
    Duplex.from({ readable, writable } as never).on('error', () => undefined);

  return [endOf(back, forth), endOf(forth, back)];
}
