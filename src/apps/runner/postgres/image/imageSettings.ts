import { accessRulesName, commonSettings, type Settings, superuser } from '../settings.ts';
import { shownSettingsFolder, shownSocketFolder } from './containerPaths.ts';

/** PG-16: these are on the command line, where neither a file nor `ALTER SYSTEM` changes them. */
export const enforcedSettings: Settings = {
  ...commonSettings,
  fsync: 'on',
  full_page_writes: 'on',
  data_sync_retry: 'off',
  synchronous_commit: 'on',
  wal_level: 'replica',
  hot_standby: 'on',
  max_wal_senders: 10,
  max_replication_slots: 10,
  recovery_min_apply_delay: 0,
  primary_slot_name: '',
  archive_mode: 'off',
  // Extensions such as pg_cron and dblink connect to their own server.
  listen_addresses: '127.0.0.1',
  unix_socket_directories: shownSocketFolder,
  hba_file: `${shownSettingsFolder}/${accessRulesName}`,
  ssl: 'off',
  logging_collector: 'off',
  log_destination: 'stderr',
  log_min_messages: 'warning',
  log_error_verbosity: 'default',
};

/** These depend on the role of a server. */
const roleSettingPattern =
  /^(synchronous_standby_names|primary_conninfo|default_transaction_read_only|wal_keep_size|max_slot_wal_keep_size|(restore|archive_cleanup|recovery_end)_command|recovery_target\w*)$/;

/** Whether only Selfman may make a setting. */
export function isReserved(name: string): boolean {
  return Object.hasOwn(enforcedSettings, name) || roleSettingPattern.test(name);
}

export function withoutReserved(settings: Settings): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !isReserved(name)));
}

/** Returns the names of the settings that do not get their values, and whose clients could notice that. */
export function overriddenIn(settings: Settings): readonly string[] {
  return Object.keys(settings).filter(
    (name) => isReserved(name) && name !== 'listen_addresses' && settings[name] !== String(enforcedSettings[name]),
  );
}

export function serverWordsFor(settings: Settings): readonly string[] {
  return ['postgres', ...Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`])];
}

/**
 * Clients arrive at the socket, through the gate. They send their passwords instead of a proof, so that the gate can log
 * them in again after a move. Loopback is that of the container.
 */
export function accessRulesFor(variables: Readonly<Record<string, string>>): string {
  const method = variables['POSTGRES_HOST_AUTH_METHOD'] === 'trust' ? 'trust' : 'password';

  return `local all,replication ${superuser} trust\nlocal all all ${method}\nhost all all 127.0.0.1/32 trust\n`;
}
