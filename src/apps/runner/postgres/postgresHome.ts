import { once } from 'node:events';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import type { Database } from '../../hosting/index.ts';
import { type DataContext, StoreFolder } from '../data/index.ts';
import { ErrorTail, type Print, type ProcessGroup } from '../machine/index.ts';
import type { AdminLogin, Gate } from './gate/gate.ts';
import type { ServerImages } from './image/serverImage.ts';
import type { Installations } from './installations.ts';
import type { BackupPlaces } from './restore/backupSearch.ts';
import type { Settings } from './settings.ts';

/** The lines with which a server answers each poll while it starts. */
const pollNoise = /^FATAL: {2}the database system is (starting up|not (yet )?accepting connections)\n(DETAIL:.*\n)?$/;

const ignore = (): void => undefined;

/** The parts of the runner that serve one database. */
export interface DatabaseParts {
  readonly context: DataContext;
  readonly installations: Installations;
  readonly images: ServerImages;
  readonly gate: Gate;
  readonly places: BackupPlaces;
}

/** A folder other than that of the copy. `isQuiet`: the output stays out of the log of the service. */
export interface Scratch {
  readonly folder: StoreFolder;
  readonly isQuiet: boolean | undefined;
}

export interface ProgramOptions {
  /** The data directory on which it works. It finds that at `shownPathOf`. */
  readonly directory?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: Readable;
  /** Gets its standard output, and is not ended. */
  readonly output?: Writable;
  /** It can use `primaryLogin`, also in a scratch folder. */
  readonly reachesPrimary?: true;
  readonly hasErrorsOnStdout?: true;
  /** Also gets its standard error. */
  readonly onErrors?: (chunk: Uint8Array) => void;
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

/** The folder of a database on this machine, and the way in which the programs of PostgreSQL run there. */
export abstract class PostgresHome {
  readonly parts: DatabaseParts;
  readonly record: Database;
  readonly folder: StoreFolder;
  readonly #isQuiet: boolean;
  /** Undefined if it runs as the user of the peer. */
  abstract readonly uid: number | undefined;
  /** The value of `PGHOST` with which its programs reach its server. */
  abstract readonly socketFolder: string;
  /** The secrets that its server gets, and that no report may show. */
  abstract readonly secretValues: readonly string[];

  constructor(parts: DatabaseParts, record: Database, scratch: Scratch | undefined) {
    this.parts = parts;
    this.record = record;
    this.folder = scratch?.folder ?? new StoreFolder(parts.context.stores, record);
    this.#isQuiet = scratch?.isQuiet ?? false;
  }

  /** Returns the path under which its programs see a data directory. */
  abstract shownPathOf(directory: string): string;

  /** Returns the variables with which its programs reach the primary. */
  abstract primaryLogin(): Promise<AdminLogin>;

  /** Creates a new database. */
  abstract create(directory: string, signal: AbortSignal): Promise<void>;

  /** Creates a cluster with nothing of the application. `options`: those of `initdb`. */
  abstract createEmpty(directory: string, options: readonly string[], signal: AbortSignal): Promise<void>;

  /** Stores the settings of its server. Those of the application may change `defaults`. */
  abstract writeSettings(defaults: Settings, required: Settings): Promise<void>;

  /** `fixed`: those of the stored settings that stay until the server ends. */
  abstract startServer(directory: string, fixed: Settings, print: Print): Promise<ProcessGroup>;

  /** Opens a connection to its server. */
  abstract connect(): Socket;

  protected abstract start(words: readonly string[], options: ProgramOptions, print: Print): Promise<ProcessGroup>;

  /** Returns the path of a data directory. */
  pathOf(lineage: string): string {
    return join(this.folder.own, lineage);
  }

  /** Runs a program to its end. Throws if it fails. */
  async run(words: readonly string[], options: ProgramOptions, signal: AbortSignal): Promise<void> {
    const tail = new ErrorTail();
    const { output } = options;
    const printErrors = this.printTo(tail, options.hasErrorsOnStdout);

    const print: Print = (chunk, isError) => {
      if (isError) options.onErrors?.(chunk);
      if (output === undefined || isError) return printErrors(chunk, isError);
      if (signal.aborted || output.write(chunk)) return;

      return once(output, 'drain', { signal }).then(ignore, ignore);
    };
    const group = await this.start(words, options, print);

    await outcomeOf(group, tail, words[0]!, signal);
  }

  /** Passes the errors of a program to the log of the service too. */
  printTo(reader: Pick<ErrorTail, 'append'>, withStdout = false): Print {
    return (chunk, isError) => {
      if (!isError && !withStdout) return;

      reader.append(chunk);
      if (!pollNoise.test(String(chunk))) this.log(chunk);
    };
  }

  log(output: string | Buffer): void {
    if (!this.#isQuiet) this.parts.context.log(this.record.name, Buffer.from(output));
  }
}
