import { PassThrough, Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { syncTree } from '../../../../foundation/disk/index.ts';
import type { DatabaseOrder } from '../../../hosting/index.ts';
import { type StoreFolder, serverPollMs } from '../../data/index.ts';
import { checkRoom } from '../chains/unpacking.ts';
import { openHome } from '../openHome.ts';
import type { DatabaseParts, PostgresHome, ProgramOptions } from '../postgresHome.ts';
import { PostgresServer } from '../postgresServer.ts';
import { maintenanceOf, type Settings, sessionOptions, superuser, textOfSettings } from '../settings.ts';
import { contentsOf, differenceIn } from './clusterContents.ts';
import { copyStaleGrants, restoreProblemIn } from './extensionGrants.ts';
import { type Sessions, type SourceCluster, SourceError, sessionsAt, surveySource } from './sourceCluster.ts';

export interface MajorCopyRequest {
  readonly parts: DatabaseParts;
  readonly order: DatabaseOrder;
  readonly major: number;
  readonly scratch: StoreFolder;
  readonly signal: AbortSignal;
}

/** The files are synced at the end. No worker of an extension may run its jobs on the copy. */
const loadSettings = {
  fsync: 'off',
  full_page_writes: 'off',
  synchronous_commit: 'off',
  autovacuum: 'off',
  max_worker_processes: 0,
  max_parallel_workers: 0,
  wal_keep_size: 0,
  lc_messages: 'C',
  max_wal_size: '256MB',
} as const;

const restoreReportLengthMax = 1024 * 1024;

/** A query for the source, and the statement that gives each of its rows to the copy. */
type Omission = Readonly<Record<'read' | 'write', string>>;

const extensionOwners: Omission = {
  read: 'select extname, pg_get_userbyid(extowner) from pg_extension',
  write: 'update pg_extension set extowner = (select oid from pg_roles where rolname = $2) where extname = $1',
};

const commonSettings: Omission = {
  read: 'select setconfig from pg_db_role_setting where setdatabase = 0 and setrole = 0',
  write: 'insert into pg_db_role_setting values (0, 0, $1)',
};

/** `pg_restore` works from here, because it drops and creates each of the others. */
const helperDatabase = `${superuser}_upgrade`;

/**
 * PG-20: copies the running database into a cluster of another major version, in the scratch folder. It throws unless
 * that has the same roles, rows and sequences. Returns its data directory.
 */
export async function copyIntoMajor(request: MajorCopyRequest): Promise<string> {
  const { parts, order, major, scratch } = request;
  const ended = new AbortController();
  const signal = AbortSignal.any([request.signal, ended.signal]);

  const roomTimer = setInterval(() => {
    try {
      checkRoom(scratch.base, 0);
    } catch (error) {
      ended.abort(error);
    }
  }, serverPollMs);

  try {
    const upgraded = { ...order, record: { ...order.record, major } };
    const home = await openHome(parts, upgraded, signal, { folder: scratch, isQuiet: false });
    const directory = home.pathOf('data');

    await new MajorCopy(home, directory, signal).run();
    await syncTree(directory);
    return directory;
  } catch (error) {
    throw ended.signal.reason ?? error;
  } finally {
    clearInterval(roomTimer);
    ended.abort();
  }
}

class MajorCopy {
  readonly #home: PostgresHome;
  readonly #directory: string;
  readonly #signal: AbortSignal;
  readonly #ofSource: Sessions;
  readonly #maintenance: string;

  constructor(home: PostgresHome, directory: string, signal: AbortSignal) {
    this.#home = home;
    this.#directory = directory;
    this.#signal = signal;
    this.#ofSource = sessionsAt(home.parts.gate, signal);
    this.#maintenance = maintenanceOf(home.record);
  }

  async run(): Promise<void> {
    const home = this.#home;
    const source = await surveySource(this.#ofSource, this.#maintenance);

    home.log(`Copying the database into PostgreSQL ${home.record.major}.\n`);
    await home.createEmpty(this.#directory, source.initOptions, this.#signal);
    await home.folder.prepare(home.uid);

    await this.#withServer((sessions) => this.#prepare(source, sessions));
    await this.#withServer(async (sessions) => {
      await this.#copyRoles(source);
      await this.#copyDatabases(source, sessions);
      await this.#copyOmitted(source, sessions);
      await this.#verify(source, sessions);
    });
  }

  /** Checks the extensions, and gives the copy the settings that its version still has. */
  async #prepare({ extensions, settings }: SourceCluster, sessions: Sessions): Promise<void> {
    const home = this.#home;
    const namesIn = async (view: string): Promise<readonly string[]> =>
      (await sessions(this.#maintenance, (client) => client.query(`select name from ${view}`))).rows.map(
        ({ name }) => name,
      );

    const available = await namesIn('pg_available_extensions');
    const missing = extensions.filter((name) => !available.includes(name));
    if (missing.length > 0)
      throw new Error(`PostgreSQL ${home.record.major} lacks the extension ${missing.join(', ')}`);

    // The settings of other databases come from their application file.
    if (!home.record.hasImage) return;

    const known = (await namesIn('pg_settings')).map((name) => name.toLowerCase());
    const isKnown = (name: string): boolean => name.includes('.') || known.includes(name.toLowerCase());
    for (const [file, values] of settings) {
      const dropped = Object.keys(values).filter((name) => !isKnown(name));
      if (dropped.length > 0) home.log(`The new version does not have these settings: ${dropped.join(', ')}.\n`);

      const kept: Settings = Object.fromEntries(Object.entries(values).filter(([name]) => isKnown(name)));
      const options = { directory: this.#directory, input: Readable.from([textOfSettings(kept)]) };
      await home.run(['/bin/sh', '-ec', `cat >> "$PGDATA/${file}"`], options, this.#signal);
    }
  }

  async #copyRoles({ firstRole }: SourceCluster): Promise<void> {
    const output = new PassThrough();
    const dumped = readText(output);
    await this.#dump(
      ['pg_dumpall', '--roles-only', '--quote-all-identifiers', '--encoding=UTF8', `--database=${this.#maintenance}`],
      this.#maintenance,
      output,
      this.#signal,
    );
    output.end();

    // Both exist already.
    const creations = [firstRole, superuser].map((role) => `CREATE ROLE "${role.replaceAll('"', '""')}";`);
    const lines = (await dumped).split('\n').filter((line) => !creations.includes(line));
    const words = ['psql', '--no-psqlrc', '--quiet', '--set=ON_ERROR_STOP=1'];
    await this.#load(words, this.#maintenance, { input: Readable.from([lines.join('\n')]) }, this.#signal);
  }

  async #copyDatabases({ databases }: SourceCluster, sessions: Sessions): Promise<void> {
    const execute = (statement: string) => sessions(this.#maintenance, (client) => client.query(statement));
    await execute(`create database ${helperDatabase} template template0`);

    for (const database of databases) {
      const failed = new AbortController();
      const signal = AbortSignal.any([this.#signal, failed.signal]);
      const fail = (error: unknown): void => failed.abort(error);
      const pipe = new PassThrough();

      await Promise.all([
        this.#dump(['pg_dump', '--format=custom', '--compress=0', '--create'], database, pipe, signal).then(
          () => pipe.end(),
          fail,
        ),
        this.#restore(pipe, signal).catch(fail),
      ]);
      signal.throwIfAborted();
    }

    await execute(`drop database ${helperDatabase}`);
    if (!databases.includes('postgres')) await execute('drop database if exists postgres');
  }

  /** It goes on after errors, because some are harmless. */
  async #restore(input: Readable, signal: AbortSignal): Promise<void> {
    const words = ['pg_restore', '--create', '--clean', '--if-exists', `--dbname=${helperDatabase}`];
    let report = '';
    const onErrors = (chunk: Uint8Array): void => {
      if (report.length < restoreReportLengthMax) report += String(chunk);
    };

    await this.#load(words, helperDatabase, { input, onErrors }, signal).catch(() => {
      signal.throwIfAborted();

      const problem = restoreProblemIn(report);
      if (problem !== undefined) throw new Error(problem);
    });
  }

  /** A dump omits the owners of extensions, and the settings for all roles. No statement changes the former. */
  async #copyOmitted({ databases }: SourceCluster, sessions: Sessions): Promise<void> {
    const copy = async (database: string, { read, write }: Omission): Promise<void> => {
      const { rows } = await this.#ofSource(database, (client) => client.query({ text: read, rowMode: 'array' }));
      for (const row of rows) await sessions(database, (client) => client.query(write, row));
    };

    for (const database of databases) await copy(database, extensionOwners);
    for (const database of databases) await copyStaleGrants(this.#ofSource, sessions, database);
    await copy(this.#maintenance, commonSettings);
  }

  /** A dump has no statistics, without which the first queries would get bad plans. */
  async #verify({ databases }: SourceCluster, sessions: Sessions): Promise<void> {
    const [source, copy] = await Promise.all([
      contentsOf(this.#ofSource, this.#maintenance, databases),
      contentsOf(sessions, this.#maintenance, databases),
    ]);

    const difference = differenceIn(source, copy);
    if (difference !== undefined) throw new Error(difference);

    for (const database of databases) await sessions(database, (client) => client.query('analyze'));
    this.#home.log(`The copy has the same ${source.size} counts of rows, sequences and roles.\n`);
  }

  async #dump(words: readonly string[], database: string, output: PassThrough, signal: AbortSignal): Promise<void> {
    const env = { ...(await this.#home.primaryLogin()), PGDATABASE: database, PGOPTIONS: sessionOptions('local') };

    await this.#home.run(words, { env, output, reachesPrimary: true }, signal).catch(({ message }: Error) => {
      throw new SourceError(message);
    });
  }

  #load(
    words: readonly string[],
    database: string,
    streams: Pick<ProgramOptions, 'input' | 'onErrors'>,
    signal: AbortSignal,
  ): Promise<void> {
    const login = { PGHOST: this.#home.socketFolder, PGUSER: superuser, PGDATABASE: database, LC_MESSAGES: 'C' };

    return this.#home.run(words, { env: { ...login, PGOPTIONS: sessionOptions('local') }, ...streams }, signal);
  }

  /** Starts the copy, and shuts it down cleanly after `use`. */
  async #withServer(use: (sessions: Sessions) => Promise<void>): Promise<void> {
    const signal = this.#signal;
    const server = new PostgresServer(this.#home, this.#directory, loadSettings);
    const sessions: Sessions = (database, inSession) => server.withSession(database, inSession);
    const kill = (): void => void server.kill();
    signal.addEventListener('abort', kill);

    try {
      await server.start({}, () => undefined);
      while (!(await sessions(this.#maintenance, async () => true).catch(() => false))) {
        if (server.ending !== undefined) throw new Error(`the new server ended with ${server.ending}`);
        await pause(serverPollMs, undefined, { signal });
      }

      await use(sessions);

      // A shutdown has a time limit, and the files are not synced yet.
      await sessions(this.#maintenance, (client) => client.query('checkpoint'));
      await server.stop();
      signal.throwIfAborted();
    } finally {
      signal.removeEventListener('abort', kill);
      await server.kill();
    }
  }
}
