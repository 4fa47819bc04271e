import { addAbortListener } from 'node:events';
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { type Duplex, PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Database } from '../../../hosting/index.ts';
import { busyServerPollMs, diskReserveBytes } from '../../data/index.ts';
import { spaceOf } from '../../machine/index.ts';
import type { ServerRun } from '../copyPhase.ts';
import { unloggedSyncMsMax } from '../limits.ts';
import type { PostgresServer } from '../postgresServer.ts';
import { accepted, type Offer, TransferLink } from './transferLink.ts';
import { bytesOf, type DataDirectory, receivedFilesIn, runScript, workName } from './unloggedFiles.ts';

const receiveScript = `mkdir -p ${workName}/received
tar -xf - -C ${workName}/received
cat > /dev/null
find ${workName} -type f -exec sync {} +`;

/** Moves the files with the given ending from the folders `$1/base/*` to those of `$2`. */
const moveFunction = `move() {
  for folder in "$1"/base/*; do
    target="$2/base/\${folder##*/}"
    ls "$folder"/*"$3" > /dev/null 2>&1 || continue
    mkdir -p "$target"
    mv "$folder"/*"$3" "$target"
    sync "$target" "$folder"
  done
}`;

/** At the end of its recovery, PostgreSQL empties each relation that has an init fork, and fails if it has files. */
const installScript = `${moveFunction}
move . ${workName}/hidden _init
move ${workName}/received . ''`;

const cleanUpScript = `${moveFunction}
move ${workName}/hidden . _init
rm -rf ${workName}`;

const positionsQuery = "select concat_ws(' ', pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) as positions";

const gistIndexesQuery = `select c.oid::regclass::text as name from pg_class c join pg_am a on a.oid = relam
  where relkind = 'i' and relpersistence = 'u' and amname = 'gist'`;

/** The files of a whole transfer. `positions`: how far the standby had got in the log. */
interface Received {
  readonly run: ServerRun;
  readonly term: number;
  readonly positions: string;
}

/**
 * PG-23: takes the unlogged tables of a primary, and puts them in place for the promotion of its standby. If anything
 * interrupts that, the copy starts as a standby again (PG-1), and PostgreSQL empties them all.
 */
export class UnloggedReceiver {
  #transfer: { readonly term: number; readonly abort: AbortController } | undefined;
  #received: Received | undefined;
  /** The server whose files are in place, and whose init forks are hidden. */
  #installedFor: ServerRun | undefined;
  /** The end of the last work on the files. It never rejects. */
  #lastWork: Promise<void> = Promise.resolve();

  /** The files are removed when their move is given up. */
  follow({ term, isMoving }: Database): void {
    if (this.#transfer?.term === term && !isMoving) this.#transfer.abort.abort();
  }

  accept(opened: Duplex, run: ServerRun, term: number): void {
    this.#transfer?.abort.abort();

    const abort = new AbortController();
    const link = new TransferLink(opened, abort.signal);
    this.#transfer = { term, abort };

    abort.signal.addEventListener('abort', () => void this.#inTurn(run, () => this.#discard(run)));
    void this.#inTurn(run, () =>
      this.#receive(link, run, term).then(
        () => link.sendLine(accepted),
        ({ message }: Error) => link.sendLine(message),
      ),
    );
  }

  /** Before each start of a server: brings back what an interruption has left hidden. */
  async reset(directory: DataDirectory, signal: AbortSignal): Promise<void> {
    await this.#endTransfer();
    this.#received = undefined;
    this.#installedFor = undefined;

    await cleanUp(directory, signal);
  }

  /** Before the promotion in `term`. The files fit only the log up to their shutdown. */
  async install(run: ServerRun, term: number, signal: AbortSignal): Promise<void> {
    const received = this.#received;
    if (this.#transfer === undefined) return;

    const isWanted = received?.run === run && received.term + 1 === term && !this.#transfer.abort.signal.aborted;
    if (!isWanted || (await positionsOf(run.server)) !== received.positions) {
      // A failover does not wait for the removal.
      void this.#endTransfer();
      return;
    }

    this.#transfer = undefined;
    this.#received = undefined;
    this.#installedFor = run;
    await runScript(run, installScript, {}, signal);
  }

  /** After the promotion, and before any client or standby is admitted. */
  async finish(run: ServerRun, signal: AbortSignal): Promise<void> {
    if (this.#installedFor !== run) return;

    await cleanUp(run, signal);
    await rebuildGistIndexes(run.server, signal);
    this.#installedFor = undefined;
    run.home.log('The unlogged tables have their rows from the former primary.\n');
  }

  #endTransfer(): Promise<void> {
    this.#transfer?.abort.abort();
    this.#transfer = undefined;

    return this.#lastWork;
  }

  #inTurn({ home }: ServerRun, work: () => Promise<void>): Promise<void> {
    this.#lastWork = this.#lastWork
      .then(work)
      .catch(({ message }: Error) => home.log(`The copy of the unlogged tables was not removed: ${message}\n`));

    return this.#lastWork;
  }

  #discard(run: ServerRun): Promise<void> {
    this.#received = undefined;

    return cleanUp(run, AbortSignal.timeout(unloggedSyncMsMax));
  }

  async #receive(link: TransferLink, run: ServerRun, term: number): Promise<void> {
    const { home, server, lineage } = run;
    const { checkpoint, fileCount, bytes }: Offer = JSON.parse(await link.readLine());
    if (spaceOf(home.folder.base).free < bytes + diskReserveBytes) throw new Error('the standby has no room for them');

    await untilCheckpoint(server, checkpoint, link.signal);
    const positions = await positionsOf(server);
    link.sendLine(accepted);

    const input = new PassThrough();
    const arrived = pipeline(link.readBytes(), input).then(() => link.allow(unloggedSyncMsMax));
    const written = runScript(run, receiveScript, { input }, link.signal);
    await Promise.all([arrived.catch(() => link.close()), written]);

    const files = receivedFilesIn(home.pathOf(lineage));
    if (files.length !== fileCount || bytesOf(files) !== bytes) throw new Error('some files have not arrived');

    this.#received = { run, term, positions };
  }
}

async function cleanUp(directory: DataDirectory, signal: AbortSignal): Promise<void> {
  const path = join(directory.home.pathOf(directory.lineage), workName);

  if (lstatSync(path, { throwIfNoEntry: false })) await runScript(directory, cleanUpScript, {}, signal);
}

/**
 * Waits until the standby has the whole log, and so knows each transaction in the files. After a checkpoint at its end,
 * PostgreSQL has no write or sync of an init fork left to do, which would fail while that is hidden.
 */
async function untilCheckpoint(server: PostgresServer, checkpoint: string, signal: AbortSignal): Promise<void> {
  const query = 'select checkpoint_lsn = $1::pg_lsn as "isReached" from pg_control_checkpoint()';

  await server.withSession(server.maintenance, async (client) => {
    for (; ; await pause(busyServerPollMs, undefined, { signal })) {
      await client.query('checkpoint');
      if ((await client.query(query, [checkpoint])).rows[0].isReached) return;
    }
  });
}

async function positionsOf(server: PostgresServer): Promise<string> {
  const { rows } = await server.withSession(server.maintenance, (client) => client.query(positionsQuery));

  return rows[0].positions;
}

/** GiST orders the splits of its pages by a counter for unlogged relations, which starts again with each recovery. */
async function rebuildGistIndexes(server: PostgresServer, signal: AbortSignal): Promise<void> {
  const { rows: databases } = await server.withSession(server.maintenance, (client) =>
    client.query('select datname as name from pg_database where datallowconn and datconnlimit <> -2'),
  );

  for (const database of databases)
    await server.withSession(database.name, async (client) => {
      using _listener = addAbortListener(signal, () => client.connection.stream.destroy());
      const { rows } = await client.query(gistIndexesQuery);

      // Functions in indexes often name others without their schema. They run as the owner of the table.
      await client.query('set search_path = pg_catalog, public');
      for (const { name } of rows) await client.query(`reindex index ${name}`);
    });
}
