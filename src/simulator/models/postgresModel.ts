import {
  type Database,
  type DatabaseOrder,
  type DatabaseState,
  isClosing,
  isYielding,
  namesOf,
  RestoreFence,
} from '../../apps/hosting/index.ts';
import type { Random } from '../../foundation/base/index.ts';

/** The files of a copy. They outlive a crash. */
export interface Disk {
  readonly lineage: string;
  /** Commits and switches of the timeline. Each entry is a number that occurs once in a run. */
  readonly log: number[];
  timeline: number;
  promotedIn: number;
}

export interface PostgresHost {
  readonly name: string;
  readonly random: Random;
  disk: Disk | undefined;
  readonly isFull: boolean;
  nowMs(): number;
  newEntry(): number;
  /** Returns the server of another peer, if that can be reached now. */
  reach(peer: string): PostgresModel | undefined;
  /** A client has learnt that the commit at this position of the log is done. */
  onAcknowledged(term: number, log: readonly number[], position: number): void;
}

const startMsMax = 1_500;
const copyMsMax = 6_000;
const reloadMsMax = 300;
const silentMs = 2_500;
/** How long a standby with another history looks like one that follows. */
const trapMs = 8_000;

/** Models one run of PostgreSQL with its runner: positions, timelines, and the names of synchronous standbys. */
export class PostgresModel {
  readonly #fence = new RestoreFence();
  readonly #host: PostgresHost;
  #order: DatabaseOrder | undefined;
  #role: DatabaseState['role'] = 'stopped';
  #dueMs = 0;
  #leadsIn = 0;
  #names: readonly string[] = [''];
  #reloadMs: number | undefined;
  #flushed = new Map<string, { readonly position: number; readonly atMs: number }>();
  #waiting: number[] = [];
  #mark: { readonly version: number; readonly position: number } | undefined;
  #confirmed = 0;
  #isOpen = false;
  #receives = 0;
  #trappedMs: number | undefined;

  constructor(host: PostgresHost) {
    this.#host = host;
  }

  /** Whether the primary counts a standby that has another history (PG-4). */
  get isTrap(): boolean {
    return this.#trappedMs !== undefined;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** A database that a restored copy is about to replace refuses them (PG-19), and so does a damaged one (PG-22). */
  get acceptsClients(): boolean {
    return this.#isOpen && !isClosing(this.#order!.record) && !isYielding(this.#order!.record);
  }

  /** Only the system's own sessions commit. */
  get isFenced(): boolean {
    return this.#fence.isClosed;
  }

  /** The length of its log. */
  get position(): number {
    return this.#host.disk?.log.length ?? 0;
  }

  /** Undefined unless it is the primary of this term. */
  logOf(term: number): readonly number[] | undefined {
    return this.#leadsIn === term ? this.#host.disk!.log : undefined;
  }

  get state(): DatabaseState | undefined {
    const { disk } = this.#host;
    if (this.#order === undefined) return undefined;

    const { lineage, term } = this.#order.record;
    const nowMs = this.#host.nowMs();
    return {
      lineage: disk?.lineage === lineage ? lineage : '',
      term,
      role: this.#role,
      timeline: this.#role === 'primary' ? disk!.timeline : this.#receives,
      standbys: [...this.#flushed].flatMap(([peer, { atMs }]) => (nowMs - atMs < silentMs ? [peer] : [])),
      confirmed: this.#confirmed,
      isOpen: this.#isOpen,
      isFull: false,
      problem: '',
      figures: { bytes: 0, lag: {} },
    };
  }

  follow(order: DatabaseOrder): void {
    const isNewTerm = order.record.term !== this.#order?.record.term;
    this.#order = order;
    this.#fence.follow(order);
    if (isClosing(order.record)) this.#waiting = [];
    if (isNewTerm && (this.#role !== 'standby' || this.#host.disk?.lineage !== order.record.lineage)) this.stop();
  }

  /** Begins a commit, and returns its entry. Undefined unless it accepts clients. */
  commit(): number | undefined {
    if (!this.acceptsClients) return undefined;

    const entry = this.#host.newEntry();
    this.#waiting.push(this.#host.disk!.log.push(entry));
    return entry;
  }

  /** The server ends, and starts again with the next step. */
  stop(role: 'stopped' | 'failed' = 'stopped'): void {
    this.#role = role;
    this.#leadsIn = 0;
    this.#names = [''];
    this.#flushed = new Map();
    this.#waiting = [];
    this.#confirmed = 0;
    this.#isOpen = false;
    this.#receives = 0;
    this.#mark = this.#reloadMs = this.#trappedMs = undefined;
  }

  step(): void {
    const host = this.#host;
    if (this.#order === undefined) return;

    const { record } = this.#order;
    const isPrimary = record.primary === host.name;
    if (!record.copies.includes(host.name)) host.disk = undefined;
    if (!record.copies.includes(host.name) || (isPrimary && record.isMoving)) return this.stop();
    if (host.isFull) return this.stop('failed');
    if (this.#role === 'stopped' || this.#role === 'failed')
      return this.#begin(host.disk?.lineage === record.lineage ? 'starting' : 'copying');
    if (host.nowMs() < this.#dueMs) return;

    if (this.#role === 'copying') this.#makeFiles(record);
    else if (!isPrimary) this.#standBy(record);
    else if (this.#role !== 'primary') this.#promote(record);
    else this.#lead(this.#order);
  }

  #begin(role: 'starting' | 'copying'): void {
    this.#role = role;
    this.#dueMs = this.#host.nowMs() + this.#host.random.below(role === 'starting' ? startMsMax : copyMsMax);
  }

  #makeFiles(record: Database): void {
    const isNew = record.primary === this.#host.name && record.origin === 'new';
    const source = isNew ? { log: [], timeline: 1 } : this.#primaryOf(record)?.disk;
    if (source === undefined) {
      if (this.#host.disk?.lineage === record.lineage) this.#begin('starting');
      return;
    }

    this.#host.disk = { lineage: record.lineage, log: [...source.log], timeline: source.timeline, promotedIn: 0 };
    this.#begin('starting');
  }

  /** Links are refused in any other term. */
  #primaryOf({ primary, term }: Database): { readonly server: PostgresModel; readonly disk: Disk } | undefined {
    const server = this.#host.reach(primary);
    return server !== undefined && server.#leadsIn === term ? { server, disk: server.#host.disk! } : undefined;
  }

  #standBy(record: Database): void {
    const { name, random } = this.#host;
    const disk = this.#host.disk!;
    const primary = this.#primaryOf(record);
    const atMs = this.#host.nowMs();
    this.#role = 'standby';
    this.#receives = primary === undefined ? 0 : disk.timeline;
    if (primary === undefined) return;

    const { log, timeline } = primary.disk;
    if (disk.log.at(-1) === log[disk.log.length - 1]) {
      if (random.chance(0.8)) disk.log.push(...log.slice(disk.log.length, disk.log.length + random.between(1, 20)));
      if (disk.log.length === log.length) disk.timeline = timeline;
      primary.server.#flushed.set(name, { position: disk.log.length, atMs });
      return;
    }

    // The trap: it replays nothing, and the primary takes its replies for confirmations.
    primary.server.#flushed.set(name, { position: log.length, atMs });
    this.#trappedMs ??= atMs;
    if (atMs - this.#trappedMs < trapMs) return;

    this.stop();
    this.#begin('copying');
  }

  #promote(record: Database): void {
    const disk = this.#host.disk!;
    if (disk.promotedIn === record.term) this.#names = namesOf(record);
    else disk.log.push(this.#host.newEntry());
    disk.timeline += Number(disk.promotedIn !== record.term);
    disk.promotedIn = this.#leadsIn = record.term;
    this.#role = 'primary';
    this.#trappedMs = undefined;
  }

  #lead({ record, version }: DatabaseOrder): void {
    const host = this.#host;
    const { log } = host.disk!;
    const hasFlushed = (peer: string, position: number): boolean =>
      (this.#flushed.get(peer)?.position ?? -1) >= position;
    const names = namesOf(record);

    if (JSON.stringify(names) !== JSON.stringify(this.#names)) {
      this.#reloadMs ??= host.nowMs() + host.random.below(reloadMsMax);
      if (host.nowMs() >= this.#reloadMs) {
        this.#names = names;
        this.#reloadMs = undefined;
      }
    } else if (names.length === 0) this.#isOpen = true;
    else if (this.#mark?.version !== version) this.#mark = { version, position: log.length };
    else if (hasFlushed(names[0]!, this.#mark.position)) {
      this.#confirmed = version;
      this.#isOpen = true;
    }

    if (this.#waiting.length < 8) this.commit();
    while (this.#waiting.length > 0 && this.#names.every((peer) => hasFlushed(peer, this.#waiting[0]!)))
      host.onAcknowledged(this.#leadsIn, log, this.#waiting.shift()!);
  }
}
