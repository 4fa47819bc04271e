import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isChainBroken } from '../../src/apps/runner/postgres/backup/logStream.ts';
import { run } from '../fixtures/peers/processes.ts';

const failoverAfterSwitch = `
PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -1):$PATH
export PGHOST=$PWD
trap 'pg_ctl -s -D standby -m immediate stop' EXIT
until_true() { until [ "$(psql -At -c "$1")" = t ]; do sleep 0.1; done; }

initdb --no-sync primary >/dev/null
printf "listen_addresses = ''\\nunix_socket_directories = '$PWD'\\nwal_keep_size = 200\\nautovacuum = off\\n" >> primary/postgresql.conf
pg_ctl -s -D primary -l primary.log start
pg_basebackup -c fast -R -D standby
pg_ctl -s -D standby -o '-p 5433' -l standby.log start

mkdir wal
pg_receivewal -D wal --synchronous --no-loop &
until_true "select count(*) = 2 from pg_stat_replication where state = 'streaming'"

# Every 15 s the background writer logs the running transactions, which would begin the next segment.
kill -STOP "$(psql -At -c "select pid from pg_stat_activity where backend_type = 'background writer'")"
psql -q -c 'create table t ()' -c 'select pg_switch_wal()' >/dev/null
until_true 'select bool_and(write_lsn = pg_current_wal_lsn()) from pg_stat_replication'

pg_ctl -s -D primary -m immediate stop
pg_ctl -s -D standby promote
! timeout 10 pg_receivewal -p 5433 -D wal --synchronous --no-loop 2>&1`;

test('a failover at the very end of a segment begins a new chain', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-timeline-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await run('chown', ['postgres', folder]);

  const output = await run('su', ['postgres', '-c', failoverAfterSwitch], 120_000, folder);

  expect(isChainBroken(output), output).toBe(true);
});
