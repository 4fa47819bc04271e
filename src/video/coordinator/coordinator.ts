import type { Random } from '../../foundation/base/index.ts';
import type { AudienceSummary, SiteReport } from '../../management/httpApi/index.ts';
import { latencyFor, renditionsMax, type StreamInfo, stripeCount } from '../stream/index.ts';
import {
  budgetFor,
  type CoordinatorRequest,
  copiesMax,
  type Outcome,
  type Report,
  runsInclude,
} from '../swarm/index.ts';
import { Forest } from './forest.ts';
import {
  budgetMsMax,
  failuresMax,
  halfLifeRounds,
  meetEveryRounds,
  namedMax,
  reviewEveryRounds,
  ringsTriedMax,
  sourceSearchMax,
  warmUpRounds,
} from './limits.ts';
import { Member, Row } from './member.ts';
import type { HubEvent, HubOrder } from './messages.ts';
import { Reachability } from './reachability.ts';
import { Site } from './site.ts';
import { summariseSites } from './siteSummary.ts';

/** The events of one hub. */
export interface HubListener {
  onEvent(event: HubEvent): void;
  onClose(): void;
}

/**
 * Introduces the viewers of one stream to each other: the rings of a site, parents in other sites, and sources of a
 * file. It stores nothing; its successor rebuilds the state from the hubs.
 */
export class Coordinator {
  readonly #info: Pick<StreamInfo, 'isLive' | 'share'>;
  readonly #random: Random;
  readonly #reachability = new Reachability();
  readonly #forests: readonly Forest[];
  readonly #members = new Map<string, Member>();
  readonly #sites = new Map<string, Site>();
  #rounds = 0;

  constructor(info: Pick<StreamInfo, 'isLive' | 'share'>, random: Random) {
    this.#info = info;
    this.#random = random;
    this.#forests = Array.from({ length: renditionsMax }, (_, i) => new Forest(i, random, this.#reachability));
  }

  get audience(): AudienceSummary {
    const total = { viewers: 0, pieces: 0, latePieces: 0 };
    const sites = new Set<string>();
    for (const { report, site } of this.#members.values()) {
      sites.add(site);
      total.viewers += report.audience.viewers;
      total.pieces += report.audience.pieces;
      total.latePieces += report.audience.latePieces;
    }
    return { ...total, sites: sites.size };
  }

  /** `names`: by the site in a ticket. */
  summarise(names: ReadonlyMap<string, string>): readonly SiteReport[] {
    return summariseSites(this.#members.values(), names);
  }

  connect(send: (order: HubOrder) => void): HubListener {
    const hub: Member['hub'] = (viewer, order) => send({ viewer, order });
    return {
      onEvent: (event) => {
        const member = this.#members.get(event.viewer);
        if (event.kind === 'left') return member?.hub === hub ? this.#remove(member) : undefined;

        const { viewer, site, request } = event;
        if (request.kind !== 'report') return member?.hub === hub ? this.#onRequest(member, request) : undefined;
        if (request.rendition >= renditionsMax) return;

        const slots = Math.min(request.slots, copiesMax * stripeCount);
        const report = { ...request, slots, budgetMs: Math.min(request.budgetMs, budgetMsMax) };
        if (member?.hub === hub && member.report.rendition === report.rendition) return this.#update(member, report);

        if (member !== undefined) this.#remove(member);
        this.#add(new Member(viewer, site, hub, report));
      },
      onClose: () => {
        for (const member of this.#members.values()) if (member.hub === hub) this.#remove(member);
      },
    };
  }

  /** Call it every `roundMs`. `originSlots`: the number of viewers that get each stripe from a peer in any case. */
  round(originSlots: number): void {
    if (++this.#rounds <= warmUpRounds || !this.#info.isLive) return;

    for (const forest of this.#forests)
      forest.round(originSlots, this.#info.share === 'all', (id) => this.#members.get(id));
    for (const site of this.#sites.values()) {
      site.round();
      if (this.#rounds % meetEveryRounds === 0) site.introduceRings();
    }

    if (this.#rounds % reviewEveryRounds === 0) this.#review();
    if (this.#rounds % halfLifeRounds !== 0) return;

    this.#reachability.age();
    for (const member of this.#members.values()) member.complaints /= 2;
  }

  /** Helps two kinds of viewers to leave the origin: those that were cut off, and those that joined a small audience. */
  #review(): void {
    const latencyMs = latencyFor(this.audience.sites);
    for (const member of this.#members.values()) {
      member.failures = Math.min(member.failures, failuresMax - 1);
      const isEarly = this.#info.share === 'all' && member.report.budgetMs < budgetFor(latencyMs);
      if (isEarly) member.send({ kind: 'latency', latencyMs });
    }
  }

  #add(member: Member): void {
    const site = this.#sites.get(siteKeyOf(member)) ?? new Site(this.#random);
    this.#members.set(member.id, member);
    this.#sites.set(siteKeyOf(member), site);
    site.members.add(member);
    this.#update(member, member.report);
    if (this.#info.isLive && !member.isPlaced) site.enqueue(member);
  }

  #update(member: Member, report: Report): void {
    member.report = report;
    if (!this.#info.isLive) return this.#nameSources(member);
    this.#forests[report.rendition]!.update(member);
    if (member.isPlaced) this.#siteOf(member).dequeue(member);
  }

  #remove(member: Member): void {
    this.#forests[member.report.rendition]!.remove(member);
    this.#members.delete(member.id);
    const site = this.#siteOf(member);
    site.members.delete(member);
    site.dequeue(member);
    if (site.members.size === 0) this.#sites.delete(siteKeyOf(member));
  }

  #siteOf(member: Member): Site {
    return this.#sites.get(siteKeyOf(member))!;
  }

  #onRequest(member: Member, request: Exclude<CoordinatorRequest, Report>): void {
    if (request.kind === 'rate') return this.#rate(member, request.parent, request.outcome);
    const { to, signal, mayEnterRing } = request;
    const receiver = this.#members.get(to);
    if (receiver === undefined) {
      const entries = mayEnterRing ? this.#siteOf(member).rings : [];
      for (const entry of entries.slice(0, ringsTriedMax)) entry.send({ kind: 'signal', to, signal });
    } else if (receiver.site === member.site || isPaired(member, receiver) || isPaired(receiver, member))
      receiver.send({ kind: 'signal', to, signal });
  }

  #rate(member: Member, id: string, outcome: Outcome): void {
    const parent = this.#members.get(id);
    if (parent !== undefined && isPaired(member, parent)) {
      const isAttempt = outcome === 'connected' || outcome === 'unreachable';
      if (isAttempt && member.failures < failuresMax - 1)
        this.#reachability.record(member, parent, outcome === 'connected');
      if (isAttempt) member.failures = outcome === 'connected' ? 0 : member.failures + 1;
      if (outcome === 'late') parent.complaints++;
      if (outcome !== 'connected') member.avoid(parent);
    }
    if (outcome === 'connected') return;
    for (const row of member.rows.values()) {
      if (row.told !== id && !(row.parent instanceof Row && row.parent.member.id === id)) continue;
      row.told = '';
      row.attach(undefined);
    }
  }

  /** Names viewers that have the next segment of a file: those named before, then those of the site, then others. */
  #nameSources(member: Member): void {
    const { rendition, position } = member.report;
    const found = new Set<Member>();
    const search = (others: Iterable<Member | undefined>): void => {
      let examined = 0;
      for (const other of others) {
        if (found.size >= namedMax || examined++ >= sourceSearchMax) return;
        if (other === undefined || other === member || other.report.rendition !== rendition) continue;
        if (other.slots > 0 && runsInclude(other.report.runs, position) && !member.avoids(other)) found.add(other);
      }
    };

    search(member.sources.map((id) => this.#members.get(id)));
    search(this.#siteOf(member).members);
    if (this.#info.share === 'all') search(this.#members.values());

    // Named viewers move to the end, so that the next search finds others.
    for (const other of found) if (this.#members.delete(other.id)) this.#members.set(other.id, other);
    member.sources = [...found].map(({ id }) => id);

    const isLocal = (id: string): boolean => this.#members.get(id)!.site === member.site;
    const remote = member.sources.filter((id) => !isLocal(id));
    member.send({ kind: 'sources', local: member.sources.filter(isLocal), remote });
  }
}

function siteKeyOf({ site, report }: Member): string {
  return `${site} ${report.rendition}`;
}

/** Only an assigned pair may exchange offers, so a viewer cannot collect the addresses of others (TV-6). */
function isPaired(child: Member, parent: Member): boolean {
  const isParent = (row: Row): boolean => row.parent instanceof Row && row.parent.member === parent;
  return child.sources.includes(parent.id) || [...child.rows.values()].some(isParent);
}
