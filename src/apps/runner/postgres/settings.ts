import { createHash } from 'node:crypto';
import { type Database, noPeer, type PostgresOptions, partsOfDataName } from '../../hosting/index.ts';
import { clientCheckMs, connectionsMax, followedLogBytesMin, keptLogBytesMax, keptLogShareMax } from './limits.ts';

/** No application can have this name. */
export const superuser = '_selfman';

export const port = 5432;
export const socketName = `.s.PGSQL.${port}`;

/** The files with the settings of a server, and with the rules for its logins. */
export const settingsName = `postgresql.${port}.conf`;
export const accessRulesName = 'hba.conf';

/** The start of the `application_name` with which an archiver receives the log. */
export const archiverPrefix = 'archiver-';

export type Settings = Readonly<Record<string, string | number>>;

/** Returns the name of the application's role and database, by the name of its data. */
export function roleOf(name: string): string {
  const { app } = partsOfDataName(name);
  return /^(postgres|template[01]|public|none)$/.test(app) ? `${app}_app` : app;
}

/** Returns the database in which the superuser works. An application with a superuser of its own may drop `postgres`. */
export function maintenanceOf({ hasImage }: Pick<Database, 'hasImage'>): string {
  return hasImage ? superuser : 'postgres';
}

/** Returns the `application_name` of a peer's standby. PostgreSQL would cut long names, and ignores their case. */
export function standbyNameOf(peer: string): string {
  return peer === noPeer ? 'nobody' : `s${createHash('sha256').update(peer).digest('hex').slice(0, 20)}`;
}

/** Returns the `application_name` by which a base backup asks the gate for the standby on a peer. */
export function backupNameOf(peer: string): string {
  return `backup-${standbyNameOf(peer)}`;
}

export function isStandbyName(name: string): boolean {
  return /^s[0-9a-f]{20}$/.test(name);
}

/** Returns the value of `synchronous_standby_names`: each commit waits for all of these peers. */
export function synchronousNames(peers: readonly string[]): string {
  return peers.length === 0 ? '' : `FIRST ${peers.length} (${peers.map(standbyNameOf).join(', ')})`;
}

/** The settings that each server has, whatever its programs and its role. */
export const commonSettings: Settings = {
  port,
  ident_file: '/dev/null',
  checkpoint_warning: 0,
  wal_receiver_status_interval: '1s',
  wal_retrieve_retry_interval: '100ms',
  wal_sender_timeout: '20s',
  wal_receiver_timeout: '20s',
  // PG-6 needs to see each restart. The gate and the standbys read messages, so those are in English.
  restart_after_crash: 'off',
  lc_messages: 'C',
  log_line_prefix: '',
};

/** Returns the settings of a server that runs the programs of its machine. */
export function hostSettings(memoryBytes: number, installed: readonly string[]): Settings {
  return {
    ...commonSettings,
    // The path of a socket is limited to about 100 bytes, so it is given relative to the data.
    listen_addresses: '',
    unix_socket_directories: '..',
    max_connections: connectionsMax,
    shared_buffers: megabytes(memoryBytes / 4, 8),
    log_checkpoints: 'off',
    timezone: 'UTC',
    log_timezone: 'UTC',
    default_text_search_config: 'pg_catalog.english',
    // Loading it later would need a restart. It records nothing until an application asks for it.
    shared_preload_libraries: installed.includes('pg_stat_statements') ? 'pg_stat_statements' : '',
    'pg_stat_statements.track': 'none',
  };
}

/**
 * OPS-3: PostgreSQL would finish the statement of a migration that was ended, commit it, and hold its locks meanwhile.
 * Version 13 lacks this setting.
 */
export function clientCheckSettings(major: number): Settings {
  return major < 14 ? {} : { client_connection_check_interval: clientCheckMs };
}

/** Returns how much log a copy keeps while all follow. One that is further behind is copied again at less cost. */
export function followedLogBytes(databaseBytes: number): number {
  return Math.max(followedLogBytesMin, databaseBytes);
}

/** Returns the settings with which a server keeps `wantedBytes` of log, and as much again between two checkpoints. */
export function logSettings(diskBytes: number, wantedBytes: number): Settings {
  const bytesMax = Math.min(keptLogBytesMax, diskBytes * keptLogShareMax);

  // Whole segments, so that a growing database changes them rarely.
  const bytes = Math.floor(wantedBytes / 2 ** 24) * 2 ** 24;
  return {
    wal_keep_size: megabytes(Math.min(bytes, bytesMax), 32),
    max_slot_wal_keep_size: megabytes(bytesMax, 32),
    min_wal_size: '32MB',
    max_wal_size: megabytes(Math.min(bytes, bytesMax / 3), 32),
  };
}

function megabytes(bytes: number, least: number): string {
  return `${Math.max(least, Math.floor(bytes / 2 ** 20))}MB`;
}

/** Returns the settings that a primary has from the application file. */
export function applicationSettings({ settings, extensions }: PostgresOptions = {}): Settings {
  return { ...settings, ...(extensions?.includes('pg_stat_statements') && { 'pg_stat_statements.track': 'top' }) };
}

/** Returns the options of a session of the superuser. They override the settings of the application. */
export function sessionOptions(commit: 'local' | 'on'): string {
  const settings = {
    synchronous_commit: commit,
    default_transaction_read_only: 'off',
    search_path: 'pg_catalog',
    role: 'none',
    statement_timeout: 0,
    lock_timeout: 0,
    idle_in_transaction_session_timeout: 0,
    default_transaction_isolation: 'read\\ committed',
    log_min_duration_statement: -1,
    log_duration: 'off',
    log_statement: 'none',
    'pg_stat_statements.track': 'none',
  };
  return Object.entries(settings)
    .map(([name, value]) => `-c ${name}=${value}`)
    .join(' ');
}

export function textOfSettings(settings: Settings): string {
  const quoted = (value: string | number): string => `'${String(value).replace(/['\\]/g, '$&$&')}'`;
  return Object.entries(settings)
    .map(([name, value]) => `${name} = ${quoted(value)}\n`)
    .join('');
}

/** Returns the name of a restore point in the log. */
export function markNameOf(point: string): string {
  return `selfman-${point}`;
}

/** Returns a position in the log as PostgreSQL writes it. */
export function textOfPosition(position: number): string {
  return `${Math.floor(position / 2 ** 32).toString(16)}/${(position % 2 ** 32).toString(16)}`;
}
