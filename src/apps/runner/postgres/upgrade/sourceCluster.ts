/** What an upgrade must know of the running cluster. */
import type { Client } from 'pg';
import { cronObstacle } from '../../../hosting/index.ts';
import type { Gate } from '../gate/gate.ts';
import { type Settings, sessionOptions, superuser } from '../settings.ts';

/** The old server has not answered, as in a failover. */
export class SourceError extends Error {}

/** Runs statements in a database of a cluster. */
export type Sessions = <T>(database: string, use: (client: Client) => Promise<T>) => Promise<T>;

export interface SourceCluster {
  /** The options with which `initdb` makes a cluster with the same first role and the same defaults. */
  readonly initOptions: readonly string[];
  readonly firstRole: string;
  /** Those of the application. */
  readonly databases: readonly string[];
  readonly extensions: readonly string[];
  /** The settings in the files of its data directory, by the names of those. */
  readonly settings: ReadonlyMap<string, Settings>;
}

const settingFiles = ['postgresql.conf', 'postgresql.auto.conf'];

/** The names of the columns for ICU differ between versions. */
const defaultsQuery = `select (select rolname from pg_authid where oid = 10) as role, pg_encoding_to_char(encoding) as encoding,
    datcollate, datctype, to_jsonb(one) as columns
  from pg_database one where datname = 'template0'`;

const databasesQuery = `select datname as name, datallowconn as "isOpen" from pg_database
  where datname not in ('template0', '${superuser}') and datconnlimit <> -2 order by 1`;

const settingsQuery = `select name, setting, sourcefile like '%/${settingFiles[1]}' as "isAuto" from pg_file_settings
  where name is not null and error is null and starts_with(sourcefile, current_setting('data_directory') || '/') order by seqno`;

/** A dump leaves these out, or disables them. */
const obstacleQueries = {
  'it has prepared transactions. Commit them, or roll them back': 'select from pg_prepared_xacts',
  'it has subscriptions. Drop them, and create them again afterwards': 'select from pg_subscription',
};

/** Returns sessions of the superuser on the primary. Their failures are `SourceError`s. */
export function sessionsAt(gate: Gate, signal: AbortSignal): Sessions {
  return async (database, use) => {
    await gate.whenReachable(signal);

    const { Client } = (await import('pg')).default;
    const { PGHOST: host, PGPORT, PGUSER: user, PGPASSWORD: password } = await gate.adminLogin();
    const client = new Client({
      host,
      port: Number(PGPORT),
      user,
      password,
      database,
      ssl: false,
      options: sessionOptions('local'),
    });
    const close = (): void => void client.connection.stream.destroy();
    client.on('error', close);
    signal.addEventListener('abort', close);

    try {
      await client.connect();
      return await use(client);
    } catch (error) {
      throw new SourceError(`the old server cannot be read: ${(error as Error).message}`);
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  };
}

/** Throws if a dump would lose something of it. */
export async function surveySource(sessions: Sessions, maintenance: string): Promise<SourceCluster> {
  const rowsOf = (query: string, database = maintenance) =>
    sessions(database, async (client) => (await client.query(query)).rows);

  for (const [obstacle, query] of Object.entries(obstacleQueries))
    if ((await rowsOf(query)).length > 0) throw new Error(obstacle);

  const databases = await rowsOf(databasesQuery);
  const closed = databases.find(({ isOpen }) => !isOpen);
  if (closed !== undefined)
    throw new Error(`its database ${closed.name} allows no connections, so it cannot be copied`);

  const extensions = new Set<string>();
  for (const { name } of databases) {
    const own = (await rowsOf('select extname from pg_extension', name)).map(({ extname }) => extname);
    for (const extension of own) extensions.add(extension);

    const hasJobs = own.includes('pg_cron') && (await rowsOf('select from cron.job where active', name)).length > 0;
    if (hasJobs) throw new Error(cronObstacle);
  }

  if (extensions.has('timescaledb'))
    throw new Error('the catalog of timescaledb needs the procedure of its makers, with a second service');

  const stored = await rowsOf(settingsQuery);
  const settingsIn = (isAuto: boolean): Settings =>
    Object.fromEntries(stored.filter((one) => one.isAuto === isAuto).map(({ name, setting }) => [name, setting]));

  const [defaults] = await rowsOf(defaultsQuery);
  return {
    initOptions: initOptionsOf(defaults),
    firstRole: defaults.role,
    databases: databases.map(({ name }) => name),
    extensions: [...extensions],
    settings: new Map(settingFiles.map((file, i) => [file, settingsIn(i === 1)])),
  };
}

interface Defaults extends Readonly<Record<'role' | 'encoding' | 'datcollate' | 'datctype', string>> {
  readonly columns: Readonly<Record<string, string | null | undefined>>;
}

function initOptionsOf({ role, encoding, datcollate, datctype, columns }: Defaults): readonly string[] {
  const provider = { i: 'icu', b: 'builtin' }[columns['datlocprovider'] ?? 'c'];
  const locale = columns['datlocale'] ?? columns['daticulocale'];

  return [
    ...[`--username=${role}`, '--auth=trust', '--data-checksums', '--no-sync'],
    ...[`--encoding=${encoding}`, `--lc-collate=${datcollate}`, `--lc-ctype=${datctype}`],
    ...(provider === undefined ? [] : [`--locale-provider=${provider}`, `--${provider}-locale=${locale}`]),
  ];
}
