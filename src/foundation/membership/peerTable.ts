import { assert, compareKeys, partitionPoint } from '../base/index.ts';
import { type Digests, sectionOf } from './digests.ts';
import { hashOf, mix } from './hash.ts';
import { peersMax } from './limits.ts';
import type { PeerId, PeerInfo, PeerStatus, View } from './membership.ts';
import type { Electorate } from './messages.ts';

/** For equal revisions of a peer the status with the higher rank wins. */
const statusRank: Readonly<Record<PeerStatus, number>> = { alive: 0, leaving: 1, suspected: 2, dead: 3, left: 4 };

interface Entry {
  info: PeerInfo;
  /** A hash of the peer's id, the same in all its generations. */
  readonly hash: number;
}

/** A peer that this one marked dead locally, until the peer publishes a new revision. */
interface LocalDeath {
  readonly generation: number;
  readonly revision: number;
  readonly atMs: number;
}

/**
 * Everything that one peer knows of all peers. Its own findings (suspicions, local deaths) affect only its own view.
 * What peers publish of themselves and what was agreed is the same on all peers. The table has no side effects: the
 * caller handles the consequences of a change.
 */
export class PeerTable {
  readonly #entries = new Map<PeerId, Entry>();
  readonly #byGeneration = new Map<number, Entry>();
  /** Sorted by ring position. */
  readonly #sorted: Entry[] = [];
  readonly #doubted = new Set<number>();
  readonly #localDeaths = new Map<PeerId, LocalDeath>();
  readonly #self: PeerId;
  readonly #electorate = { high: 0, low: 0 };
  readonly digests: Digests;
  #present: readonly PeerInfo[] | undefined;
  /** Increases whenever the set of present peers changes. */
  changes = 0;
  /** The number of the view: how many removals were agreed. */
  number = 0;

  constructor(self: PeerInfo, digests: Digests) {
    this.#self = self.id;
    this.digests = digests;
    this.#set(self);
  }

  get self(): PeerInfo {
    return this.#entries.get(this.#self)!.info;
  }

  get size(): number {
    return this.#entries.size;
  }

  /**
   * Identifies the current set of voters. A generation enters the set once and leaves it once, so the same identifier
   * never returns.
   */
  get electorate(): Electorate {
    return { ...this.#electorate };
  }

  get(id: PeerId): PeerInfo | undefined {
    return this.#entries.get(id)?.info;
  }

  byGeneration(generation: number): PeerInfo | undefined {
    return this.#byGeneration.get(generation)?.info;
  }

  all(): PeerInfo[] {
    return this.#sorted.map(({ info }) => info);
  }

  /** The known peers in these sections of the table. */
  within(wanted: ReadonlySet<number>): PeerInfo[] {
    return this.#sorted.filter(({ hash }) => wanted.has(sectionOf(hash))).map(({ info }) => info);
  }

  /** The present peers, including this one. */
  present(): readonly PeerInfo[] {
    this.#present ??= this.all().filter((peer) => this.isPresent(peer));
    return this.#present;
  }

  /** The other present peers: those to probe, ask and inform. */
  others(): PeerInfo[] {
    return this.present().filter(({ id }) => id !== this.#self);
  }

  isPresent({ id, status }: PeerInfo): boolean {
    return isPresent(status) && !this.#localDeaths.has(id);
  }

  /** Peers that disappeared without leaving, and may come back. */
  dead(): PeerInfo[] {
    return this.all().filter(({ id, status }) => status === 'dead' || this.#localDeaths.has(id));
  }

  /**
   * The voting generations, sorted. Peers marked dead locally count, so that a minority cannot become a majority by
   * marking the rest dead.
   */
  electors(): number[] {
    const voting = this.all().filter(isElector);
    return voting.map(({ generation }) => generation).sort((a, b) => a - b);
  }

  /**
   * Stores the revision if it is newer than the known one. Returns whether it was. Ignores revisions about this peer
   * itself.
   */
  accept(info: PeerInfo): boolean {
    if (info.id === this.#self) return false;

    const known = this.get(info.id);
    if (known === undefined && !this.#makeRoomFor(info)) return false;

    const next = known === undefined ? info : merged(info, known);
    if (next === undefined) return false;

    this.#set(next);
    this.number = Math.max(this.number, next.cut);
    return true;
  }

  /**
   * Whether the table can store this peer: it is known, there is room, or a peer that is gone can be dropped for it.
   */
  hasRoomFor(info: PeerInfo): boolean {
    return this.#entries.has(info.id) || this.#entries.size < peersMax || this.#forgettableFor(info) !== undefined;
  }

  /** Changes what this peer publishes of itself, always under a higher revision. */
  refute(change: Partial<Pick<PeerInfo, 'status' | 'generation' | 'cut'>>, above = 0): PeerInfo {
    const { self } = this;
    assert(self.status !== 'left', 'MEM-1: a peer that has left says nothing more of itself');
    const next = { ...self, ...change, revision: Math.max(self.revision, above) + 1 };
    this.#set(next);
    return next;
  }

  /**
   * Applies an agreed removal: these generations end together, under one view number. Returns the peers that it removed
   * here.
   */
  cutOut(generations: readonly number[], number: number): PeerInfo[] {
    this.number = Math.max(this.number, number);
    const ended: PeerInfo[] = [];
    for (const generation of generations) {
      const known = this.#byGeneration.get(generation)?.info;
      if (known === undefined || known.id === this.#self || !isElector(known)) continue;
      const next = { ...known, status: 'dead' as const, cut: number };
      this.#set(next);
      ended.push(next);
    }
    return ended;
  }

  /** Marks a peer dead without agreement: for this peer alone, and until the marked peer publishes a new revision. */
  markDead(generation: number, atMs: number): PeerInfo | undefined {
    const known = this.byGeneration(generation);
    if (known === undefined || known.id === this.#self || !this.isPresent(known)) return undefined;
    this.#localDeaths.set(known.id, { generation, revision: known.revision, atMs });
    this.#doubted.delete(generation);
    this.#takesPartNow();
    return known;
  }

  get hasGraves(): boolean {
    return this.#localDeaths.size > 0;
  }

  isBuried(id: PeerId): boolean {
    return this.#localDeaths.has(id);
  }

  /** The generations that were marked dead locally before `atMs`. */
  buriedBefore(atMs: number): number[] {
    return [...this.#localDeaths.values()]
      .filter((localDeath) => localDeath.atMs <= atMs)
      .map(({ generation }) => generation);
  }

  /** Records whether some observers suspect this generation. Returns true if that changed. */
  doubt(generation: number, isDoubted: boolean): boolean {
    if (this.#doubted.has(generation) === isDoubted) return false;
    if (isDoubted) this.#doubted.add(generation);
    else this.#doubted.delete(generation);
    return true;
  }

  get doubtedGenerations(): readonly number[] {
    return [...this.#doubted];
  }

  isDoubted(generation: number): boolean {
    return this.#doubted.has(generation);
  }

  view(systemId: string): View {
    const isPlain = this.#doubted.size + this.#localDeaths.size === 0;
    const peers = isPlain ? this.all() : this.#sorted.map(({ info }) => this.#shown(info));
    return { systemId, self: this.#self, number: this.number, peers };
  }

  #makeRoomFor(info: PeerInfo): boolean {
    if (this.#entries.size < peersMax) return true;

    const entry = this.#forgettableFor(info);
    if (entry === undefined) return false;

    this.#takeOut(entry, entry.info);
    this.#entries.delete(entry.info.id);
    this.#sorted.splice(this.#sorted.indexOf(entry), 1);
    this.#present = undefined;
    return true;
  }

  /**
   * The peer to drop for another one: the first of those that are gone, in an order that is the same on all peers. All
   * tables therefore keep the same peers in the end, and a dropped peer does not come back from a peer that still knows
   * it.
   */
  #forgettableFor(info: PeerInfo): Entry | undefined {
    let first: Entry = { info, hash: hashOf(info.id) };
    for (const entry of this.#entries.values()) {
      if (entry.info.id !== this.#self && isForgottenBefore(entry, first)) first = entry;
    }
    return first.info === info ? undefined : first;
  }

  #shown(info: PeerInfo): PeerInfo {
    if (this.#localDeaths.has(info.id)) return { ...info, status: 'dead' };
    const isSuspected = info.status === 'alive' && info.id !== this.#self && this.#doubted.has(info.generation);
    return isSuspected ? { ...info, status: 'suspected' } : info;
  }

  #set(info: PeerInfo): void {
    let entry = this.#entries.get(info.id);
    const old = entry?.info;
    if (old !== undefined) this.#takeOut(entry!, old, info);
    if (entry === undefined) {
      entry = { info, hash: hashOf(info.id) };
      this.#entries.set(info.id, entry);
      this.#sorted.splice(this.#placeOf(entry), 0, entry);
    }

    entry.info = info;
    const namesake = this.#byGeneration.get(info.generation);
    if (namesake === undefined || namesake.info.id >= info.id) this.#byGeneration.set(info.generation, entry);
    this.#count(entry);

    if (old === undefined || isPresent(old.status) !== isPresent(info.status) || old.generation !== info.generation)
      this.#takesPartNow();
    else this.#present = undefined;
  }

  /** Removes the old state of a peer and stores `next`, if given. */
  #takeOut(entry: Entry, old: PeerInfo, next?: PeerInfo): void {
    const localDeath = this.#localDeaths.get(old.id);
    const isSame =
      next !== undefined && next.generation === localDeath?.generation && next.revision <= localDeath.revision;
    if (localDeath !== undefined && !(isSame && next.cut === 0)) {
      this.#localDeaths.delete(old.id);
      this.#takesPartNow();
    }

    if (next?.generation !== old.generation) {
      if (this.#byGeneration.get(old.generation) === entry) this.#byGeneration.delete(old.generation);
      this.#doubted.delete(old.generation);
    }

    this.#count(entry);
  }

  /** Adds an entry to the digests and the voters, or removes it. */
  #count({ info, hash }: Entry): void {
    const { generation, revision, cut, status } = info;
    this.digests.xor(hash, mix(mix(generation, revision), cut * 8 + statusRank[status]));
    if (!isElector(info)) return;
    this.#electorate.high = (this.#electorate.high ^ mix(hash, generation)) >>> 0;
    this.#electorate.low = (this.#electorate.low ^ mix(generation, hash ^ 0x5bd1e995)) >>> 0;
  }

  #takesPartNow(): void {
    this.#present = undefined;
    this.changes++;
  }

  #placeOf({ info }: Entry): number {
    return partitionPoint(
      this.#sorted,
      ({ info: other }) => (compareKeys(other.seat, info.seat) || compareKeys(other.id, info.id)) < 0,
    );
  }
}

/** Alive, or not known to be gone. */
export function isPresent(status: PeerStatus): boolean {
  return status === 'alive' || status === 'suspected' || status === 'leaving';
}

function isElector({ status, cut }: PeerInfo): boolean {
  return status !== 'left' && cut === 0;
}

/**
 * Peers that have left go first, since they remember it themselves; then removed ones, in the order of their removals.
 * No others are dropped.
 */
function isForgottenBefore(one: Entry, other: Entry): boolean {
  const age = ageOf(one.info);
  const otherAge = ageOf(other.info);
  return age === otherAge ? age < Number.POSITIVE_INFINITY && one.hash < other.hash : age < otherAge;
}

function ageOf({ status, cut }: PeerInfo): number {
  if (status === 'left') return 0;
  return status === 'dead' && cut > 0 ? cut : Number.POSITIVE_INFINITY;
}

/** The result of merging `info` into what is known; undefined if it adds nothing new. */
function merged(info: PeerInfo, known: PeerInfo): PeerInfo | undefined {
  if (known.status === 'left') return undefined;
  if (info.status === 'left') return info;

  const isNewer = info.revision > known.revision;
  if (info.generation === known.generation && info.cut !== known.cut) {
    // A removed generation stays removed, whatever it published meanwhile (MEM-3). Two removals of one generation count
    // as one.
    const latest = isNewer ? info : known;
    const next = { ...latest, status: 'dead' as const, cut: Math.max(info.cut, known.cut) };
    return known.cut === next.cut && !isNewer ? undefined : next;
  }

  if (info.revision !== known.revision) return isNewer ? info : undefined;
  return info.generation === known.generation && statusRank[info.status] > statusRank[known.status] ? info : undefined;
}
