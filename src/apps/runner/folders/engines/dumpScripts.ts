/** Shell scripts that run in the container of a database. They use the variables of its official image. */

import { postgresLoginScript, settingScript } from '../../../hosting/index.ts';

/** With a random root password, the user of the application takes its place. */
const mysqlLogin = `${settingScript}
client=$(command -v mariadb || command -v mysql)
unset MYSQL_HOST MARIADB_HOST
query() { "$client" --user="$user" --batch --raw --skip-column-names --execute "$1"; }
user=root
MYSQL_PWD=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD)
export MYSQL_PWD
if ! query 'do 1' 2> /dev/null; then
  user=$(setting MARIADB_USER MYSQL_USER)
  MYSQL_PWD=$(setting MARIADB_PASSWORD MYSQL_PASSWORD)
  query 'do 1'
fi`;

const systemSchemas = "('mysql', 'sys', 'information_schema', 'performance_schema')";
/** The entry point creates these again, with new passwords. */
const systemUsers = "('', 'root', 'healthcheck', 'mysql', 'mariadb.sys', 'PUBLIC')";

/** `mariadb-dump --system=users` fails on accounts that the server ignores, such as those with host names. */
const mariaDbAccounts = `
roles=$(query "select quote(user) from mysql.user where binary is_role = 'Y' and user not in ${systemUsers}")
accounts=$(query "select concat(quote(user), '@', quote(host)) from mysql.user where binary is_role = 'N' and user not in ${systemUsers}")
for role in $roles; do printf 'create role if not exists %s;\\n' "$role"; done
for account in $accounts; do
  if creation=$(query "show create user $account" 2>&1); then
    printf 'create or replace%s;\\n' "\${creation##*CREATE}"
    roles="$roles$IFS$account"
  else
    case $creation in *'ERROR 1133'*) ;; *) echo "$creation" >&2; exit 1 ;; esac
  fi
done
for grantee in $roles; do
  grants=$(query "show grants for $grantee")
  printf '%s\\n' "$grants" | sed 's/$/;/'
done`;

/** That user would silently leave out all databases but its own, and could not load what others have defined. */
const mysqlProbe = `command -v mariadb-dump || command -v mysqldump
${mysqlLogin}
[ "$user" != root ] || exit 0
for kind in views triggers routines events; do
  [ "$(query "select count(*) from information_schema.$kind where binary definer <> binary current_user()")" = 0 ]
done
own=$(setting MARIADB_DATABASE MYSQL_DATABASE | sed 's/-/@002d/g')
folder=$(query 'select @@datadir')
cd "$folder"
for name in */; do
  case $name in mysql/ | sys/ | performance_schema/ | '#'* | "$own"/) ;; *) exit 1 ;; esac
done`;

/** InnoDB is read in one transaction. Other engines have none, so their writers wait. */
const mysqlDump = `${mysqlLogin}
program=$(command -v mariadb-dump || command -v mysqldump)
others=$(query "select count(*) from information_schema.tables where engine not in ('InnoDB', 'MEMORY') and table_schema not in ${systemSchemas}")
if [ "$others" = 0 ]; then lock=--single-transaction; elif [ "$user" = root ]; then lock=--lock-all-tables; else lock=--lock-tables; fi
dump() { "$program" --user="$user" --no-tablespaces --hex-blob --max-allowed-packet=1G --default-character-set=utf8mb4 "$@"; }

isMariaDb=$(query "select version() like '%MariaDB%'")
names=$(query "select schema_name from information_schema.schemata where schema_name not in ${systemSchemas} and schema_name not like '#mysql50#%'")
IFS='
'
set -f
[ "$isMariaDb" = 1 ] || gtid=--set-gtid-purged=OFF

if [ "$user" = root ] && [ "$isMariaDb" = 0 ]; then
  dump $lock $gtid --routines --events --flush-privileges --all-databases
  exit
fi

history=$("$program" --help | grep -o -m 1 -e --dump-history || true)
[ -z "$names" ] || dump $lock $gtid $history --routines --events --add-drop-database --databases $names
[ "$user" = root ] || exit 0
${mariaDbAccounts}`;

const postgresLogin = `${postgresLoginScript}
PGPORT=$(sed -n 4p "$PGDATA/postmaster.pid")
PGHOST=$(sed -n 5p "$PGDATA/postmaster.pid")
export PGPORT PGHOST`;

/** One archive cannot hold tablespaces. */
const postgresProbe = `command -v pg_basebackup
${postgresLogin}
psql --no-password --command IDENTIFY_SYSTEM replication=true
[ -z "$(ls "$PGDATA/pg_tblspc")" ]`;

const postgresCopy = `${postgresLogin}
exec pg_basebackup --no-password --pgdata=- --format=tar --wal-method=fetch --checkpoint=fast`;

export interface DumpMethod {
  /** The names of the server's process. */
  readonly servers: readonly string[];
  /** Succeeds if the container has the programs, and its variables a login. */
  readonly probe: string;
  readonly save: string;
  /** `sql` is loaded into a new server. `tar` has the files of the data directory. */
  readonly format: 'sql' | 'tar';
}

export const mysqlMethod: DumpMethod = {
  servers: ['mariadbd', 'mysqld'],
  probe: mysqlProbe,
  save: mysqlDump,
  format: 'sql',
};

export const mysqlLoad = `${mysqlLogin}
[ "$user" != root ] || query 'set global max_allowed_packet = 1073741824'
exec "$client" --user="$user" --binary-mode --max-allowed-packet=1G`;

export const postgresMethod: DumpMethod = {
  servers: ['postgres', 'postmaster'],
  probe: postgresProbe,
  save: postgresCopy,
  format: 'tar',
};
