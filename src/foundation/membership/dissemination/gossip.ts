import type { Key } from '../../base/index.ts';
import { sectionOf } from '../digests.ts';
import type { Reports } from '../failureDetection/reports.ts';
import { hashOf } from '../hash.ts';
import { cutsKept, gossipPerMessage, gossipRepeats, hintBytesMax, hintsMax } from '../limits.ts';
import type { Fact, PeerId } from '../membership.ts';
import type { Cut, News } from '../messages.ts';
import type { PeerTable } from '../peerTable.ts';

/** A change that is being passed on. Its content is looked up when it is sent, so the newest content is sent. */
type Rumour =
  | { readonly kind: 'peer'; readonly id: PeerId }
  | { readonly kind: 'hint'; readonly topic: Key }
  | { readonly kind: 'report'; readonly generation: number }
  | { readonly kind: 'cut'; readonly cut: Cut };

interface MutableNews {
  readonly peers: News['peers'][number][];
  readonly facts: Fact[];
  readonly reports: News['reports'][number][];
  readonly cuts: Cut[];
}

/**
 * Attaches changes to messages that are sent anyway. Changes that were sent least often go first; each is sent a few
 * times.
 */
export class Gossip {
  readonly #table: PeerTable;
  readonly #reports: Reports;
  /** Each fact with the section of its topic. */
  readonly #facts = new Map<Key, { readonly fact: Fact; readonly section: number }>();
  /** The last removals. */
  readonly #cuts: Cut[] = [];
  /** The changes by the number of times they were sent, then by name; and that number for each change. */
  readonly #told: Map<string, Rumour>[] = [];
  readonly #times = new Map<string, number>();

  constructor(table: PeerTable, reports: Reports) {
    this.#table = table;
    this.#reports = reports;
  }

  get facts(): readonly Fact[] {
    return Array.from(this.#facts.values(), ({ fact }) => fact);
  }

  /** Whether changes are still being passed on. Differences between peers are then expected. */
  get isBusy(): boolean {
    return this.#times.size > 0;
  }

  /** Stores the fact if it is newer than the known one. Returns whether it was. */
  acceptHint(fact: Fact): boolean {
    const known = this.#facts.get(fact.topic)?.fact;
    if (known !== undefined ? known.version >= fact.version : this.#facts.size >= hintsMax) return false;
    if (fact.bytes.length > hintBytesMax) return false;

    const place = hashOf(fact.topic);
    if (known !== undefined) this.#table.digests.xor(place, known.version);
    this.#table.digests.xor(place, fact.version);
    this.#facts.set(fact.topic, { fact: { ...fact, bytes: new Uint8Array(fact.bytes) }, section: sectionOf(place) });
    this.#spread(`hint ${fact.topic}`, { kind: 'hint', topic: fact.topic });
    return true;
  }

  /** Removes a fact here. A peer that still has it can bring it back, until that peer has removed it too. */
  forgetHint(topic: Key): void {
    const known = this.#facts.get(topic)?.fact;
    if (known === undefined) return;
    this.#table.digests.xor(hashOf(topic), known.version);
    this.#facts.delete(topic);
    this.#silence(`hint ${topic}`);
  }

  spreadPeer(id: PeerId): void {
    this.#spread(`peer ${id}`, { kind: 'peer', id });
  }

  /** Another peer already knows this change, which counts as one more transmission (feedback, Demers et al. 1987). */
  heardAgain(id: PeerId): void {
    this.#toldAgain(`peer ${id}`);
  }

  /** Like `heardAgain`, for a report. */
  heardReportAgain(generation: number): void {
    this.#toldAgain(`report ${generation}`);
  }

  spreadReport(generation: number): void {
    this.#spread(`report ${generation}`, { kind: 'report', generation });
  }

  spreadCut(cut: Cut): void {
    this.#cuts.push(cut);
    if (this.#cuts.length > cutsKept) this.#cuts.shift();
    this.#spread(`cut ${cut.generations}`, { kind: 'cut', cut });
  }

  /** The changes to attach to the next message; undefined if there are none. */
  news(): News | undefined {
    const chosen = this.#choose();
    if (chosen.length === 0) return undefined;
    const news: MutableNews = { peers: [], facts: [], reports: [], cuts: [] };
    for (const rumour of chosen) this.#tell(rumour, news);
    return news;
  }

  everything(): News {
    const reports = this.#reports.generations.map((generation) => this.#reports.report(generation)!);
    return { peers: this.#table.all(), facts: this.facts, reports, cuts: [] };
  }

  /** The known data of some sections. */
  within(wanted: ReadonlySet<number>): News {
    const facts: Fact[] = [];
    for (const { fact, section } of this.#facts.values()) if (wanted.has(section)) facts.push(fact);

    const peers = this.#table.within(wanted);
    // A peer that learns of one removed peer must learn of all that were removed with it, so that they disappear
    // together there too.
    const cuts = this.#cuts.filter(({ number }) => peers.some(({ cut }) => cut === number));
    return { peers, facts, reports: this.#reports.within(wanted), cuts };
  }

  /** Takes the changes that were sent least often and counts one more transmission for each. */
  #choose(): Rumour[] {
    const chosen: [string, Rumour][] = [];
    for (const rumours of this.#told) {
      for (const named of rumours) {
        if (chosen.length === gossipPerMessage) break;
        chosen.push(named);
      }
    }
    for (const [name] of chosen) this.#toldAgain(name);
    return chosen.map(([, rumour]) => rumour);
  }

  #toldAgain(name: string): void {
    const times = this.#times.get(name);
    if (times === undefined) return;
    const rumour = this.#told[times]!.get(name)!;
    this.#told[times]!.delete(name);
    if (times + 1 < this.#timesMax) this.#put(name, rumour, times + 1);
    else this.#times.delete(name);
  }

  get #timesMax(): number {
    return gossipRepeats + Math.ceil(Math.log2(this.#table.size + 2));
  }

  #tell(rumour: Rumour, { peers, facts, reports, cuts }: MutableNews): void {
    const peer = rumour.kind === 'peer' ? this.#table.get(rumour.id) : undefined;
    const fact = rumour.kind === 'hint' ? this.#facts.get(rumour.topic)?.fact : undefined;
    const report = rumour.kind === 'report' ? this.#reports.report(rumour.generation) : undefined;
    if (peer !== undefined) peers.push(peer);
    if (fact !== undefined) facts.push(fact);
    if (report !== undefined) reports.push(report);
    if (rumour.kind === 'cut') cuts.push(rumour.cut);
  }

  #spread(name: string, rumour: Rumour): void {
    this.#silence(name);
    this.#put(name, rumour, 0);
  }

  #silence(name: string): void {
    const times = this.#times.get(name);
    if (times !== undefined) this.#told[times]!.delete(name);
    this.#times.delete(name);
  }

  #put(name: string, rumour: Rumour, times: number): void {
    while (this.#told.length <= times) this.#told.push(new Map());
    this.#told[times]!.set(name, rumour);
    this.#times.set(name, times);
  }
}

export const nothingNew: News = { peers: [], facts: [], reports: [], cuts: [] };
