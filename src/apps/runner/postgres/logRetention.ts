import { startOfSegment } from './backup/series.ts';
import { segmentBytes } from './chains/backupChains.ts';
import { logCheckpointMs, logReleaseMs } from './limits.ts';
import type { PostgresServer } from './postgresServer.ts';
import { archiverPrefix, followedLogBytes, standbyNameOf, textOfPosition } from './settings.ts';

/** The receivers that a primary should have. */
export interface Followers {
  /** The peers with the other copies. */
  readonly standbys: readonly string[];
  readonly places: ArchivePlaces;
  /** The segment from which the archiver of the repository would continue after a restart, which loses its spool. */
  readonly savedSegment?: string | undefined;
  /** From `localPositionOf`. */
  readonly localPosition?: number | undefined;
}

/** The places to which the log is backed up. Each has an archiver. */
export interface ArchivePlaces {
  readonly hasFolder: boolean;
  readonly hasRepository: boolean;
}

/** A connected receiver. `flushed` is in bytes of log, and null until it has replied. */
interface Receiver {
  readonly name: string;
  readonly flushed: number | null;
}

const slot = 'selfman_followers';
const ofSlot = `from pg_replication_slots where slot_name = '${slot}'`;
const dropSlot = `select pg_drop_replication_slot(slot_name) ${ofSlot}`;

/** Returns the position that all followers have; undefined while one is missing. `end`: the end of the log. */
export function followedPosition(
  { standbys, places, savedSegment, localPosition = Number.POSITIVE_INFINITY }: Followers,
  receivers: readonly Receiver[],
  end: number,
): number | undefined {
  const names = standbys.map(standbyNameOf);
  const replying = receivers.filter(({ flushed }) => flushed !== null);
  const ofStandbys = replying.filter(({ name }) => names.includes(name));
  const ofArchivers = replying.filter(({ name }) => name.startsWith(archiverPrefix));

  const archivers = Number(places.hasFolder) + Number(places.hasRepository);
  const isComplete =
    names.every((one) => ofStandbys.some(({ name }) => name === one)) && ofArchivers.length >= archivers;
  if (!isComplete || localPosition === 0) return undefined;

  const received = Math.min(end, localPosition, ...[...ofStandbys, ...ofArchivers].map(({ flushed }) => flushed!));
  if (!places.hasRepository) return received;

  // A slot holds the whole segment of its position.
  return savedSegment === undefined ? undefined : Math.min(received, startOfSegment(savedSegment) + segmentBytes - 1);
}

/** The standbys that have no slot. */
const withoutSlot = new WeakSet<PostgresServer>();

/** Makes a standby keep little log. A former primary still has its slot. */
export async function limitLogOfStandby(server: PostgresServer, databaseBytes: number): Promise<void> {
  // The size is unknown during a failover.
  if (databaseBytes === 0) return;

  const isDropped = withoutSlot.has(server) || (await server.query(dropSlot)) !== undefined;
  if (isDropped) withoutSlot.add(server);

  await server.keepLog(followedLogBytes(databaseBytes));
}

/**
 * PG-11: makes a primary keep little log beyond what its followers lack. One replication slot stands for all of them.
 * It holds the log between two steps, however fast that grows, up to the limit for absent followers.
 */
export class LogRetention {
  readonly #server: PostgresServer;
  #releasedMs = Number.NEGATIVE_INFINITY;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #isCheckpointing = false;
  /** The position at which the slot was last seen. */
  #held: number | undefined;

  constructor(server: PostgresServer) {
    this.#server = server;
  }

  /** `position`: from `followedPosition`. */
  async step(position: number | undefined, databaseBytes: number): Promise<void> {
    if (performance.now() - this.#releasedMs < logReleaseMs) return;
    this.#releasedMs = performance.now();

    // A new slot begins at the last checkpoint, and a missing follower may need more.
    const isReleased = position !== undefined && (await this.#release(position));
    if (!isReleased) this.#held = undefined;

    const bytes = isReleased ? followedLogBytes(databaseBytes) : Number.POSITIVE_INFINITY;
    await this.#server.keepLog(bytes);

    if (isReleased) await this.#removeSurplus(bytes);
  }

  /** Returns whether the slot holds all log after the position. */
  async #release(position: number): Promise<boolean> {
    if (position === this.#held) return true;

    const query = `select (restart_lsn - '0/0')::float8 as held ${ofSlot}`;
    const rows = await this.#server.query<{ held: number | null }>(query);
    if (rows === undefined) return false;

    // A slot that has passed its limit has no position.
    const held = rows[0]?.held ?? undefined;
    this.#held = held;
    if (held === undefined) {
      await this.#server.query(dropSlot);
      await this.#server.query(`select pg_create_physical_replication_slot('${slot}', true)`);
      return false;
    }

    if (position > held)
      await this.#server.query(`select pg_replication_slot_advance('${slot}', '${textOfPosition(position)}')`);
    return position >= held;
  }

  /** Only a checkpoint removes log, and an idle server makes none. */
  async #removeSurplus(keptBytes: number): Promise<void> {
    if (this.#isCheckpointing || performance.now() - this.#checkedMs < logCheckpointMs) return;
    this.#checkedMs = performance.now();

    const query = 'select sum(size)::float8 as bytes from pg_ls_waldir()';
    const [row] = (await this.#server.query<{ bytes: number }>(query)) ?? [];
    if (row === undefined || row.bytes <= 2 * keptBytes + 2 * segmentBytes) return;

    // The next check repeats one that has failed.
    this.#isCheckpointing = true;
    void this.#server
      .withSession(this.#server.maintenance, (client) => client.query('checkpoint'))
      .catch(() => undefined)
      .then(() => {
        this.#isCheckpointing = false;
      });
  }
}
