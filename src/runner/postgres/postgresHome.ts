import { dirname, join } from 'node:path';
import { shellWord } from '../../base/index.ts';
import type { DatabaseOrder } from '../../hosting/index.ts';
import { type DataContext, StoreFolder } from '../data/index.ts';
import { ErrorTail, type Owner, type ProcessGroup, type StartRequest } from '../machine/index.ts';
import type { Gate } from './gate/gate.ts';
import { extensionsBeside, type Installations } from './installations.ts';
import type { BackupPlaces } from './restore/backupSearch.ts';

/** The line with which a server answers each poll while it starts. */
const pollNoise = /^FATAL: {2}the database system is starting up\n$/;

/** The parts of the runner that serve one database. */
export interface DatabaseParts {
  readonly context: DataContext;
  readonly installations: Installations;
  readonly gate: Gate;
  readonly places: BackupPlaces;
}

/** A folder other than that of the copy. `isQuiet`: the output stays out of the log of the service. */
interface Scratch {
  readonly folder: StoreFolder;
  readonly isQuiet: boolean | undefined;
}

interface ProgramOptions extends Partial<Pick<StartRequest, 'env' | 'input' | 'isNobody' | 'memoryGroup'>> {
  readonly hasErrorsOnStdout?: true;
}

/** Throws the reason if a program fails. The signal kills it. */
export async function outcomeOf(group: ProcessGroup, tail: ErrorTail, program: string, signal: AbortSignal) {
  const kill = (): void => void group.kill();
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();

  const { code, text } = await group.ended;
  signal.removeEventListener('abort', kill);
  await group.kill();
  signal.throwIfAborted();
  if (code !== 0) throw new Error(`${program} ended with ${tail.explain(text)}`);
}

/** The folder of a database on this machine, and the isolation in which the programs of PostgreSQL run there. */
export class PostgresHome {
  readonly folder: StoreFolder;
  readonly name: string;
  /** Undefined if it runs as the user of the peer. */
  readonly uid: number | undefined;
  readonly memoryBytes: number;
  readonly context: DataContext;
  readonly #owner: Owner;
  readonly #programs: string;
  readonly #isQuiet: boolean;

  private constructor(context: DataContext, { record, spec }: DatabaseOrder, programs: string, scratch?: Scratch) {
    const { machine } = context;
    const canIsolate = machine.shownIsolation({ isolation: 'any' }) !== 'none';
    if (!canIsolate && process.getuid?.() === 0)
      throw new Error(
        `PostgreSQL does not run as root, and this machine cannot isolate it: ${machine.advice}, or let other users pass through the parents of the peer's folder`,
      );

    this.context = context;
    this.name = record.name;
    this.#isQuiet = scratch?.isQuiet ?? false;
    this.folder = scratch?.folder ?? new StoreFolder(context.stores, record);
    this.memoryBytes = spec!.memoryBytes;
    this.#programs = programs;
    this.#owner = { app: record.name, isolation: canIsolate ? 'any' : spec!.isolation };
    this.uid = machine.uidOf(this.#owner);
  }

  /** Throws if this machine cannot run the database. */
  static async of(
    { context, installations }: DatabaseParts,
    order: DatabaseOrder,
    scratch?: Scratch,
  ): Promise<PostgresHome> {
    return new PostgresHome(context, order, await installations.folderOf(order.record.major), scratch);
  }

  /** The privileged extensions that are installed for its version. */
  get extensions(): readonly string[] {
    return extensionsBeside(this.#programs);
  }

  /** Returns the path of a data directory. */
  pathOf(lineage: string): string {
    return join(this.folder.own, lineage);
  }

  /** Starts a program. Its output goes to the log of the service, and to `onOutput`. */
  start(
    [program, ...words]: readonly string[],
    { hasErrorsOnStdout, ...options }: ProgramOptions,
    onOutput: (chunk: Buffer) => void,
  ): ProcessGroup {
    const command = `exec ${[join(this.#programs, program!), ...words].map(shellWord).join(' ')}`;
    const { base, own } = this.folder;
    const readOnly = ['bin', 'lib', 'share'].map((name) => join(dirname(this.#programs), name));
    const env = { HOME: own, PATH: '/usr/bin:/bin', LANG: 'C.UTF-8', ...options.env };
    const request = { ...options, release: base, home: own, env, readOnly, isForData: true };

    return this.context.machine.start({ ...this.#owner, command }, request, (chunk, isError) => {
      if (!isError && !hasErrorsOnStdout) return;
      onOutput(chunk);
      if (!this.#isQuiet && !pollNoise.test(String(chunk))) this.context.log(this.name, chunk);
    });
  }

  /** Runs a program to its end. Throws if it fails. */
  run(words: readonly string[], options: ProgramOptions, signal: AbortSignal): Promise<void> {
    const tail = new ErrorTail();
    const group = this.start(words, options, (chunk) => tail.append(chunk));
    return outcomeOf(group, tail, words[0]!, signal);
  }
}
