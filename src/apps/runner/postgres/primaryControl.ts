import { assert } from '../../../foundation/base/index.ts';
import {
  blockAllCommits,
  type Database,
  type DatabaseOrder,
  type DatabaseState,
  hasNamedStandby,
  namesOf,
  noPeer,
} from '../../hosting/index.ts';
import { calmPollMs, diskReserveBytes } from '../data/index.ts';
import { CollationRepair } from './collationRepair.ts';
import { ExtensionInstaller } from './extensions.ts';
import { findRisk } from './image/risks.ts';
import { databaseSizeMs, standbyReplyMsMax } from './limits.ts';
import { type ArchivePlaces, followedPosition, LogRetention } from './logRetention.ts';
import type { PostgresServer } from './postgresServer.ts';
import { applicationSettings, standbyNameOf, synchronousNames } from './settings.ts';

interface Sender {
  readonly pid: number;
  readonly name: string;
  readonly state: string;
  readonly priority: number;
  /** Positions are bytes of log. Null until the standby has replied. */
  readonly flushed: number | null;
  readonly repliedAt: string | null;
}

interface Status {
  readonly names: string;
  readonly position: number;
  readonly timeline: number;
  readonly sessions: number;
  readonly sessionsMax: number;
  /** The newest first. */
  readonly senders: readonly Sender[];
}

const statusQuery = `select current_setting('synchronous_standby_names') as names,
  (pg_current_wal_flush_lsn() - '0/0')::float8 as position,
  ('x' || substr(pg_walfile_name(pg_current_wal_flush_lsn()), 1, 8))::bit(32)::int as timeline,
  (select sum(pg_stat_get_db_numbackends(oid)) from pg_database)::int as sessions,
  current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int as "sessionsMax",
  (select coalesce(json_agg(json_build_object('pid', pid, 'name', application_name, 'state', state,
    'priority', sync_priority, 'flushed', flush_lsn - '0/0', 'repliedAt', reply_time) order by backend_start desc), '[]')
    from pg_stat_replication) as senders`;

/** No record has this version. */
const noVersion = 0;

/** Makes the standbys reply, which releases the commits that wait. */
const nudge = "select pg_logical_emit_message(true, 'selfman', '')";

/** Makes the commits of a running primary wait for the standbys that its record names (PG-3). */
export class PrimaryControl {
  readonly #server: PostgresServer;
  readonly #collations: CollationRepair;
  readonly #log: LogRetention;
  readonly installer: ExtensionInstaller;
  /** The standbys in its settings, and whether all of its processes act on them. */
  #names: readonly string[];
  #isInEffect = false;
  /** Commits have not waited for any standby. The checkpointer must tell the sessions that they do now. */
  #barrier: 'none' | 'needed' | 'running' = 'none';
  /** The position that the first standby must reach, for a version of the record. */
  #mark: { readonly version: number; readonly position: number } | undefined;
  /** When the reply of each connected standby last changed. */
  #replies = new Map<number, { readonly at: string | null; readonly seenMs: number }>();
  /** The time and the end of the log at the last poll. */
  #polled: { readonly atMs: number; readonly position: number } | undefined;
  #measuredMs = Number.NEGATIVE_INFINITY;
  #bytes = 0;
  #risk: string | undefined;
  state: Pick<
    DatabaseState,
    'timeline' | 'standbys' | 'confirmed' | 'isOpen' | 'isFull' | 'isCrowded' | 'risk' | 'figures'
  > = {
    timeline: 0,
    standbys: [],
    confirmed: noVersion,
    isOpen: false,
    isFull: false,
    figures: { bytes: 0, lag: {} },
  };
  /** The connections that PostgreSQL would give to roles other than superusers. */
  sessionsMax = Number.POSITIVE_INFINITY;
  /** No commit has happened since the last poll, none waits, and the named standby has replied. */
  isIdle = false;
  /** The last step has finished a stage of the confirmation, so the next one need not wait. */
  hasAdvanced = false;
  /** When the named standby last replied. */
  syncSeenMs = Number.NEGATIVE_INFINITY;

  /** `names`: those with which the server was started or promoted. */
  constructor(server: PostgresServer, names: readonly string[]) {
    this.#server = server;
    this.#collations = new CollationRepair(server);
    this.#log = new LogRetention(server);
    this.installer = new ExtensionInstaller(server);
    this.#names = names;
  }

  /** Whether a change is in progress. */
  isBusy({ record }: DatabaseOrder): boolean {
    return !this.#isInEffect || !this.state.isOpen || record.next !== noPeer || record.isMoving;
  }

  async step(order: DatabaseOrder, freeBytes: number, places: ArchivePlaces): Promise<void> {
    const { record, version } = order;
    this.#followNames(record);

    // Writes continue only with twice the reserve, so that the state does not flap.
    const isFull = freeBytes < (this.state.isFull ? 2 : 1) * diskReserveBytes;
    const readOnly = { default_transaction_read_only: isFull ? 'on' : 'off' };
    await this.#server.configure({
      ...applicationSettings(order.spec?.postgres),
      synchronous_standby_names: synchronousNames(this.#names),
      ...readOnly,
    });
    if ((isFull && !this.state.isFull) || freeBytes < diskReserveBytes / 4) await this.#endWriters();

    const [status] = (await this.#server.query<Status>(statusQuery)) ?? [];
    this.isIdle = false;
    this.hasAdvanced = false;
    if (status === undefined) return;
    this.sessionsMax = status.sessionsMax;

    // PG-6: recovery makes commits visible that no standby has. A client must not read what a failover could undo.
    const isConfirmed = await this.#confirm(order, status);
    const opens = !this.state.isOpen && (isConfirmed || (this.#isInEffect && this.#names.length === 0));
    assert(!opens || isConfirmed || record.isAlone, 'PG-6: clients are admitted after a standby has confirmed');

    const isOpen = this.state.isOpen || (opens && (await this.#collations.isDone()));
    this.state = {
      ...this.#standbysIn(order, status),
      timeline: status.timeline,
      confirmed: isConfirmed ? version : noVersion,
      isOpen,
      isFull,
      risk: this.#collations.problem ?? this.#risk,
      ...(status.sessions >= status.sessionsMax && { isCrowded: true }),
    };

    this.isIdle = this.#isIdleIn(record, status);
    this.#polled = { atMs: performance.now(), position: status.position };

    if (this.state.isOpen) this.installer.follow(order);
    await this.#endDuplicates(status);
    await this.#measure();

    const standbys = record.copies.filter((peer) => peer !== record.primary);
    const followers = { standbys, places, savedSegment: order.savedSegment, localPosition: order.localPosition };
    await this.#log.step(followedPosition(followers, status.senders, status.position), this.#bytes);
  }

  #isIdleIn({ sync }: Database, { position, senders }: Status): boolean {
    if (position !== this.#polled?.position) return false;
    if (sync === noPeer) return true;

    const named = senders.find(({ name }) => name === standbyNameOf(sync));
    return named?.flushed === position && performance.now() - this.syncSeenMs < calmPollMs;
  }

  #followNames(record: Database): void {
    const isCovered = !hasNamedStandby(record) || this.#names.includes(record.sync) || this.#names === blockAllCommits;
    assert(isCovered, 'PG-3: commits wait for a standby before the record names it, and as long as it does');

    // One change at a time: a process that has missed one could act on older names after the next one.
    const names = namesOf(record);
    if (!this.#isInEffect || synchronousNames(names) === synchronousNames(this.#names)) return;
    assert(names.length > 0 || record.isAlone, 'PG-5: commits wait unless the record lets the primary go on alone');

    if (this.#names.length === 0 && this.#barrier === 'none') this.#barrier = 'needed';
    this.#names = names;
    this.#isInEffect = false;
    this.#mark = undefined;
  }

  /**
   * Returns whether the first standby of the record has all commits that did not wait for it. Each call advances by at
   * most one stage. A mark that was read before the first two could lie before such a commit.
   */
  async #confirm({ record, version }: DatabaseOrder, status: Status): Promise<boolean> {
    // 1. All senders, which release the commits, have read the names.
    if (!this.#isInEffect) {
      this.#isInEffect = isInEffect(this.#names, status);
      if (this.#isInEffect) await this.#server.query(nudge);

      this.hasAdvanced = this.#isInEffect;
      return false;
    }

    const [first = noPeer] = this.#names;
    if (first === noPeer || synchronousNames(namesOf(record)) !== status.names) return false;

    // 2. All sessions know that commits wait at all.
    if (this.#barrier === 'needed') void this.#passBarrier();
    if (this.#barrier !== 'none') return false;

    // 3. The end of the log is marked. `status` may be older than the barrier, so it is read again.
    if (this.#mark?.version !== version) {
      const [row] = (await this.#server.query<Status>(statusQuery)) ?? [];
      this.#mark = row && { version, position: row.position };
      this.hasAdvanced = row !== undefined;
      return false;
    }

    // 4. The standby has flushed the log up to the mark.
    const flushed = status.senders.find(({ name }) => name === standbyNameOf(first))?.flushed ?? undefined;
    return this.state.confirmed === version || (flushed !== undefined && flushed >= this.#mark.position);
  }

  /** The checkpointer reads its settings between two checkpoints. */
  async #passBarrier(): Promise<void> {
    this.#barrier = 'running';
    const names = this.#names;
    const checkpoints = this.#server.withSession(this.#server.maintenance, (client) =>
      client.query('checkpoint; checkpoint'),
    );
    const isPassed = (await checkpoints.catch(() => undefined)) !== undefined;
    this.#barrier = isPassed && names === this.#names ? 'none' : 'needed';
  }

  #standbysIn({ record }: DatabaseOrder, { senders, position }: Status): Pick<DatabaseState, 'standbys' | 'figures'> {
    const before = this.#replies;
    const nowMs = performance.now();

    // A new reply has arrived at some time since the last poll.
    const arrivedMs = nowMs - Math.min(calmPollMs, nowMs - (this.#polled?.atMs ?? nowMs)) / 2;
    this.#replies = new Map(
      senders.map(({ pid, repliedAt: at }) => [
        pid,
        before.get(pid)?.at === at ? before.get(pid)! : { at, seenMs: arrivedMs },
      ]),
    );

    const standbys: string[] = [];
    const lag: Record<string, number> = {};
    for (const peer of record.copies) {
      const sender = senders.find(({ name }) => name === standbyNameOf(peer));
      if (sender === undefined || sender.flushed === null) continue;
      const { seenMs } = this.#replies.get(sender.pid)!;
      lag[peer] = Math.max(0, position - sender.flushed);
      if (sender.state === 'streaming' && nowMs - seenMs < standbyReplyMsMax) standbys.push(peer);
      if (peer === record.sync) this.syncSeenMs = seenMs;
    }

    return { standbys, figures: { bytes: this.#bytes, lag, position } };
  }

  /** Commits would wait for the broken connection of a standby that has connected again. */
  async #endDuplicates({ senders }: Status): Promise<void> {
    const named = senders.filter(({ priority }) => priority > 0);
    for (const one of named)
      if (senders.find(({ name }) => name === one.name) !== one)
        await this.#server.query(`select pg_terminate_backend(${one.pid})`);
  }

  /** A transaction that has begun to write, or that asks for `read write`, could fill the rest of the disk. */
  async #endWriters(): Promise<void> {
    await this.#server.query('select pg_terminate_backend(pid) from pg_stat_activity where backend_xid is not null');
  }

  async #measure(): Promise<void> {
    if (performance.now() - this.#measuredMs < databaseSizeMs) return;
    this.#measuredMs = performance.now();
    const query = 'select sum(pg_database_size(oid))::float8 as bytes from pg_database';
    this.#bytes = (await this.#server.query<{ bytes: number }>(query))?.[0]?.bytes ?? this.#bytes;

    if (this.#server.home.record.hasImage) this.#risk = await findRisk(this.#server);
  }
}

/** Each sender releases commits by its own copy of the settings. Its priority shows that it has read them. */
function isInEffect(peers: readonly string[], { names, senders }: Status): boolean {
  const order = peers.map(standbyNameOf);
  const hasRead = ({ name, priority, flushed }: Sender): boolean =>
    flushed === null || priority === order.indexOf(name) + 1;
  return names === synchronousNames(peers) && senders.every(hasRead);
}
