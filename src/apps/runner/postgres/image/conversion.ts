import { join } from 'node:path';
import { PassThrough, type Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { publish } from '../../../../foundation/disk/index.ts';
import { type Database, settingsInCommand } from '../../../hosting/index.ts';
import { StoreFolder, serverPollMs } from '../../data/index.ts';
import { remove } from '../../machine/index.ts';
import { checkRoom } from '../chains/unpacking.ts';
import { Promotion } from '../dataDirectories.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import { PostgresServer } from '../postgresServer.ts';
import { withScratchFolder } from '../scratchFolder.ts';
import { adoptionScript } from './adoption.ts';
import { shownSettingsFolder } from './containerPaths.ts';
import { ImageHome } from './imageHome.ts';
import type { ServerImage } from './serverImage.ts';

export interface ConversionRequest {
  readonly parts: DatabaseParts;
  /** The record that the database will get. */
  readonly record: Database;
  readonly image: ServerImage;
  /** Runs a script in a container of the former service, with its volumes. Throws if it fails. */
  runOnVolume(script: string, output: Writable, signal: AbortSignal): Promise<void>;
  say(line: string): void;
  readonly signal: AbortSignal;
}

const packing = `set -e
refuse() { echo "$1" >&2; exit 1; }
cd "$PGDATA"

[ -s PG_VERSION ] || refuse "$PGDATA has no database"
[ ! -e standby.signal ] || refuse 'it is a standby of another server'
[ -z "$(ls pg_replslot)" ] || refuse 'it has replication slots, which would not follow a failover'
[ -z "$(find . -type l)" ] || refuse 'it has tablespaces or other links, whose files would have no copies'

tar -cf - .`;

const hashing = 'cd "$PGDATA" && find . -type f -exec sha256sum {} +';

/** The recovery after a kill would empty the unlogged tables. */
const shutdownCheck = `LC_ALL=C pg_controldata | grep -q '^Database cluster state: *shut down$' ||
  { echo 'ERROR: the copy did not shut down in time. Try again with less load' >&2; exit 1; }`;

const ownSettingsQuery = `select distinct on (name) name, setting from pg_file_settings
  where name is not null and sourcefile not like '${shownSettingsFolder}/%' order by name, seqno desc`;

/**
 * Copies the data directory of a stopped container to the place of a new database, and verifies it. PG-17: the volume
 * is only read, and the copy gets its name last.
 */
export function convertDirectory(request: ConversionRequest): Promise<void> {
  const { parts, record, image, say, signal } = request;

  return withScratchFolder(
    parts.context,
    async (scratch) => {
      const home = new ImageHome(parts, record, image, { folder: scratch, isQuiet: false });
      const directory = home.pathOf('data');
      await scratch.prepare(home.uid);

      say('Copying the database files');
      await pipe(request, home, { directory, from: packing, to: 'tar -xf -' });

      say('Comparing the SHA-256 of each file');
      await pipe(request, home, { directory, from: hashing, to: 'sha256sum -c -' });

      say('Adding data checksums, and starting the copy');
      await home.run(
        ['/bin/sh', '-ec', `rm -f "$PGDATA/postmaster.pid"\n${adoptionScript(image.build!)}`],
        { directory },
        signal,
      );
      await tryServer(new PostgresServer(home, directory, { autovacuum: 'off' }), signal);
      await home.run(['/bin/sh', '-ec', shutdownCheck], { directory }, signal);

      // An attempt that was interrupted may have left files under this id.
      const folder = new StoreFolder(parts.context.stores, record);
      await remove(folder.base);
      await Promotion.noteOrigin(folder, home.uid, record);
      await publish(directory, join(folder.own, record.lineage));
    },
    record.name,
  );
}

/** Passes the output of the script `from` on the volume to the script `to` in the copy. Throws the first failure. */
async function pipe(
  { runOnVolume, signal: cancelled }: ConversionRequest,
  home: ImageHome,
  { directory, from, to }: { readonly directory: string; readonly from: string; readonly to: string },
): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([cancelled, failed.signal]);
  const fail = (error: unknown): void => failed.abort(error);
  const input = new PassThrough();

  const roomTimer = setInterval(() => {
    try {
      checkRoom(home.folder.base, 0);
    } catch (error) {
      fail(error);
    }
  }, serverPollMs);

  await Promise.all([
    runOnVolume(from, input, signal).then(() => input.end(), fail),
    home.run(['/bin/sh', '-ec', `cd "$PGDATA"; ${to}`], { directory, input }, signal).catch(fail),
  ]);

  clearInterval(roomTimer);
  signal.throwIfAborted();
}

/** Starts the copy as a managed server, and shuts it down. Throws if it would work differently from the container. */
async function tryServer(server: PostgresServer, signal: AbortSignal): Promise<void> {
  try {
    await server.start({}, () => undefined);
    while ((await server.query('select')) === undefined) {
      if (server.ending !== undefined) throw new Error(`the server of the copy ended with ${server.ending}`);
      await pause(serverPollMs, undefined, { signal });
    }

    await server.withSession(server.maintenance, async (client) => {
      const { rows } = await client.query(ownSettingsQuery);
      const unmanageable = rows.find(({ name, setting }) => !settingsInCommand(['-c', `${name}=${setting}`]).ok);
      if (unmanageable !== undefined)
        throw new Error(`its configuration sets ${unmanageable.name}, which a managed database would ignore`);

      const { rowCount } = await client.query('select from pg_subscription');
      if (rowCount !== 0) throw new Error('it has subscriptions, which would not follow a failover');

      // A shutdown has a time limit.
      await client.query('checkpoint');
    });

    await server.stop();
  } finally {
    await server.kill();
  }
}
