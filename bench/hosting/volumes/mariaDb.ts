import { join } from 'node:path';
import { pause, until } from '../../../test/fixtures/peers/processes.ts';
import { admitPort } from '../../../test/fixtures/testBed/firewall.ts';
import type { Machine } from '../../../test/fixtures/testBed/machine.ts';
import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { median } from '../../store/lab.mjs';
import { goal } from '../deployedApps.mjs';
import { holderOf, type PartResult, startWithVolume } from './volumeApp.ts';

const runSeconds = 4;
const tableRows = 50_000;
const roundTripMs = 20;
const port = 3306;
/** More than the default redo log. */
const logMegabytes = 110;
const settleMs = 20_000;

const works = [
  { name: 'oltp_read_write', threads: 8, ratioMin: 0.7 },
  { name: 'oltp_insert', threads: 16, ratioMin: 0.35 },
  { name: 'oltp_read_only', threads: 8, ratioMin: 0.95 },
] as const;
type Work = (typeof works)[number];

/** The same promise as that of a volume: a commit is on two disks. */
const sourceOptions =
  '--server-id=1 --log-bin --sync-binlog=1 --rpl-semi-sync-master-enabled --rpl-semi-sync-master-wait-point=AFTER_SYNC';
const replicaOptions =
  '--skip-networking --sync-relay-log=1 --innodb-flush-log-at-trx-commit=0 --rpl-semi-sync-slave-enabled';

export class Server {
  readonly #machine: Machine;
  readonly #socket: string;
  replicas: readonly Server[] = [];

  constructor(machine: Machine, name: string) {
    this.#machine = machine;
    this.#socket = join(machine.home, `${name}.socket`);
  }

  async start(options: string, folder = `${this.#socket}.data`, enter = ''): Promise<this> {
    const common = `--no-defaults --user=root --datadir=${folder}`;
    await this.#machine.run(`${enter} mariadb-install-db ${common}`);
    this.#machine.spawn(
      `${enter} mariadbd ${common} --socket=${this.#socket} --skip-grant-tables --skip-name-resolve ${options} 2> /dev/null`,
    );

    await until('the start of MariaDB', () => this.sql('select 1').catch(() => undefined), 60_000);
    return this;
  }

  async sql(text: string): Promise<string> {
    return (await this.#machine.run(`mariadb --no-defaults -N -S ${this.#socket} -e "${text}"`)).trim();
  }

  /** Until the redo log has been written once, a commit that reaches a new block also commits the journal of ext4. */
  async fillLog(): Promise<void> {
    await this.sql('create table test.filler (bytes longblob)');
    await this.sql(`insert into test.filler select repeat('x', 1000000) from test.seq_1_to_${logMegabytes}`);
    await this.sql('drop table test.filler');
  }

  /** Its replicas catch up afterwards, so that they slow no other run. */
  async sysbench(words: string): Promise<string> {
    const target = `--mysql-socket=${this.#socket} --mysql-user=root --mysql-db=test --table-size=${tableRows}`;
    const output = await this.#machine.run(`sysbench ${target} --time=${runSeconds} ${words}`);

    for (const replica of this.replicas)
      await replica.sql(`select master_gtid_wait('${await this.sql('select @@gtid_binlog_pos')}')`);
    return output;
  }
}

async function startReplicated(holder: Machine, others: readonly Machine[]): Promise<Server> {
  admitPort(holder.namespace, port);
  const source = await new Server(holder, 'source').start(sourceOptions);

  source.replicas = await Promise.all(
    others.map((machine, i) => new Server(machine, 'replica').start(`--server-id=${i + 2} ${replicaOptions}`)),
  );
  for (const replica of source.replicas)
    await replica.sql(`change master to master_host = '${holder.address}', master_user = 'root'; start slave`);

  return source;
}

/** Returns the median rate of each server, and the median ratio of the first two. */
async function compare(servers: readonly Server[], { name, threads }: Work, rounds: number) {
  const rates = new Map(servers.map((server) => [server, [] as number[]]));

  for (let round = 0; round < rounds; round++)
    for (const server of round % 2 === 0 ? servers : servers.toReversed()) {
      const output = await server.sysbench(`--threads=${threads} ${name} run`);
      rates.get(server)!.push(Number(/transactions:.*\((\S+)/.exec(output)![1]));
    }

  const [volume = [], plain = []] = rates.values();
  return {
    rates: [...rates.values()].map((all) => median(all)),
    ratio: median(volume.map((rate, i) => rate / plain[i]!)),
  };
}

export async function mariaDb(bed: TestBed, isSmall: boolean): Promise<PartResult> {
  const rounds = isSmall ? 1 : 3;
  const { holder, path, enter } = await startWithVolume(bed);
  const source = await startReplicated(
    holder,
    bed.machines.filter((one) => one !== holder),
  );
  const servers = [
    await new Server(holder, 'volume').start('--skip-networking', join(path, 'db'), enter),
    await new Server(holder, 'plain').start('--skip-networking'),
    source,
  ];
  for (const server of servers) for (const step of ['prepare', 'run']) await server.sysbench(`oltp_read_write ${step}`);

  const rows: (string | number)[][] = [];
  const goals: unknown[] = [];
  for (const work of works) {
    const { rates, ratio } = await compare(servers, work, rounds);
    rows.push([`${work.name}, ${work.threads} threads, a second`, ...rates]);
    goals.push(goal(`of a plain folder in ${work.name}`, ratio, `≥ ${work.ratioMin}`, ratio >= work.ratioMin));
  }

  const unreplicated = servers.slice(0, 2);
  for (const server of unreplicated) await server.fillLog();
  await pause(settleMs);
  for (const work of works.slice(0, 2))
    rows.push([`${work.name} with a used log`, ...(await compare(unreplicated, work, rounds)).rates]);

  await bed.network.shapeAll({ delayMs: roundTripMs / 2 });
  await holderOf(bed);
  for (const work of works.slice(0, 2))
    rows.push([`${work.name} at ${roundTripMs} ms`, ...(await compare(servers, work, rounds)).rates]);

  const unconfirmed = await source.sql("show status like 'Rpl_semi_sync_master_no_tx'");
  if (!unconfirmed.endsWith('\t0')) throw new Error(`MariaDB has stopped waiting for its replicas: ${unconfirmed}`);

  return {
    method: `**MariaDB.** sysbench uses a table of ${tableRows} rows, which fits the cache. Medians of ${rounds} runs of ${runSeconds} s in alternating order. The semi-synchronous server syncs its binary log, and has two replicas without TLS that sync their relay logs. The goals are for a new server. Later runs on the volume and the plain folder have a redo log that was written once, so that commits need no commit of ext4's journal. The last runs have round trips of ${roundTripMs} ms between the machines.`,
    rows,
    goals,
  };
}
