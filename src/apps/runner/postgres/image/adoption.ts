import type { PostgresBuild } from '../../../hosting/index.ts';
import { segmentBytes } from '../chains/backupChains.ts';
import { superuser } from '../settings.ts';
import { createNotes, writeNoteQuery } from './notes.ts';

/** These would end the sessions of the system if an application set them for the server. By their first versions. */
const timeouts = { idle_session_timeout: 14, transaction_timeout: 17 };

/** These settings must stay, or standbys refuse to start and times of commits are erased. With their labels in `pg_controldata`. */
const controlSettings = {
  max_connections: 'max_connections',
  max_worker_processes: 'max_worker_processes',
  max_prepared_transactions: 'max_prepared_xacts',
  max_locks_per_transaction: 'max_locks_per_xact',
  track_commit_timestamp: 'track_commit_timestamp',
};

/** Returns a script that adds the system's superuser, its database, and checksums to the stopped cluster in `PGDATA`. */
export function adoptionScript({ major, collations }: PostgresBuild): string {
  const options = Object.entries(controlSettings).map(([name, label]) => `-c ${name}="$(control '${label} setting')"`);
  const known = Object.entries(timeouts).filter(([, since]) => major >= since);

  // A dump of another managed database has brought the role along.
  return `export LC_ALL=C
control() { pg_controldata | sed -n "s/^$1: *//p"; }
refuse() { echo "ERROR: a managed database cannot have $1. Use x-selfman: { store: false }" >&2; exit 1; }
sql() { postgres --single -c config_file=/dev/null -c exit_on_error=on ${options.join(' ')} "$1" > /dev/null; }

[ -z "$(ls "$PGDATA/pg_tblspc")" ] || refuse tablespaces
[ "$(control 'Bytes per WAL segment')" = ${segmentBytes} ] || refuse 'another size of log segments'

sql template1 << 'END'
update pg_catalog.pg_database set datistemplate = false where datname = '${superuser}'
drop database if exists ${superuser}
do 'begin create role ${superuser}; exception when duplicate_object then null; end'
alter role ${superuser} superuser login
${known.map(([name]) => `alter role ${superuser} set ${name} = 0`).join('\n')}
create database ${superuser} owner ${superuser} template template0 is_template true
revoke all on database ${superuser} from public
END

sql ${superuser} << 'END'
${createNotes}
${writeNoteQuery('collations', `'${collations}'`)}
END

[ "$(control 'Data page checksum version')" != 0 ] || pg_checksums --enable --no-sync`;
}
