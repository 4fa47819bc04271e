import type { Bytes } from '../../foundation/base/index.ts';
import { bytesOfHex, keyBytes, type StreamInfo, stripes } from '../stream/index.ts';
import type { Counters, Source } from './counters.ts';
import { FileSession } from './fileSession.ts';
import { Gate } from './gate.ts';
import type { ViewerHost } from './host.ts';
import { HubSocket } from './hubSocket.ts';
import type { Latency } from './latency.ts';
import {
  fallbackMs,
  firstSourcesMsMax,
  reportDelayMs,
  reportEveryMs,
  runsMax,
  socketLingerMs,
  sourceQueryMs,
} from './limits.ts';
import { type Link, Links } from './links.ts';
import { LiveSession, type Mechanisms } from './live/liveSession.ts';
import {
  type Audience,
  budgetFor,
  type HubMessage,
  type LinkMessage,
  type MediaMessage,
  type Usage,
} from './messages.ts';
import type { Session } from './session.ts';
import { SignalRouter } from './signalRouter.ts';
import { ticketFormat } from './ticket.ts';
import type { Downloads } from './transfer/downloads.ts';
import type { Mirrors } from './transfer/mirrors.ts';
import type { Segment, Segments, Verdict } from './transfer/segments.ts';
import { Uploads } from './transfer/uploads.ts';

export interface SharingHost {
  readonly info: StreamInfo;
  readonly mayUpload: boolean;
  readonly mechanisms: Mechanisms;
  readonly segments: Segments;
  readonly mirrors: Mirrors;
  readonly latency: Latency;
  readonly counters: Counters;
  readonly downloads: Downloads;
  /** The rate of the current rendition, in bytes per second. */
  streamRate(): number;
  receive(message: MediaMessage, source: Source): Verdict;
  /** Counts a message that passes on the ring. False if it has passed too often. */
  mayRelay(segment: Segment, message: MediaMessage): boolean;
}

/** The parts that need a ticket. */
interface Member {
  readonly id: string;
  readonly links: Links;
  readonly uploads: Uploads;
  readonly router: SignalRouter;
}

/** Connects a viewer with its peer and with other viewers, and dispatches their messages. */
export class Sharing {
  readonly #world: ViewerHost;
  readonly #host: SharingHost;
  readonly #secretKey: Bytes;
  readonly #socket: HubSocket;
  readonly #gate: Gate;
  #member: Member | undefined;
  #session: Session | undefined;
  #selected: { readonly rendition: number; readonly position: number; readonly sinceMs: number } | undefined;
  #socketNeededMs = 0;
  #isReportDue = false;
  #hasSources = false;
  #reported = { atMs: 0, slots: 0, hasNewSegments: false };

  constructor(world: ViewerHost, host: SharingHost) {
    this.#world = world;
    this.#host = host;
    this.#gate = new Gate(world);
    this.#secretKey = Uint8Array.from({ length: keyBytes }, () => world.fraction() * 256);

    const socketHost = {
      onWelcome: (ticket: Bytes, wallMs: number | undefined) => this.#onWelcome(ticket, wallMs),
      onClose: () => this.#gate.onSocketClosed(),
      onMessage: (message: HubMessage) => this.#onHubMessage(message),
    };
    this.#socket = new HubSocket(world, socketHost, host.mirrors, world.cryptography.publicKeyOf(this.#secretKey));
  }

  get links(): Links | undefined {
    return this.#member?.links;
  }

  get session(): Session | undefined {
    return this.#session;
  }

  /** Whether live announcements arrive without polling. */
  get isFed(): boolean {
    return this.#session !== undefined && !stripes.every((stripe) => this.#session?.isCutOff(stripe));
  }

  /** Whether viewers that have the next segments of a file may be found soon. */
  get expectsSources(): boolean {
    return this.#session?.expectsSources ?? this.#world.nowMs() - (this.#selected?.sinceMs ?? 0) < fallbackMs;
  }

  /** Whether the coordinator has yet to name the first sources of a file. */
  get awaitsFirstSources(): boolean {
    return !this.#hasSources && this.#world.nowMs() - (this.#selected?.sinceMs ?? 0) < firstSourcesMsMax;
  }

  /** Whether other viewers get this stripe from this one. */
  feeds(stripe: number): boolean {
    return this.#member?.uploads.feeds(stripe) === true || this.#session?.fetchesForSite(stripe) === true;
  }

  select(rendition: number | undefined, position: number): void {
    this.#session?.stop();
    this.#session = undefined;
    this.#hasSources = false;
    this.#socketNeededMs = this.#world.nowMs();
    this.#selected = rendition === undefined ? undefined : { rendition, position, sinceMs: this.#socketNeededMs };
    this.#socket.setWanted(rendition !== undefined);
    if (rendition === undefined) this.#member?.links.close();
    else this.#startSession();
  }

  stop(): void {
    this.select(undefined, 0);
  }

  onMirrorChange(): void {
    this.#socket.reopen();
  }

  /** A valid message has arrived for the first time. */
  onMedia(segment: Segment, message: MediaMessage, source: Source): void {
    this.#session?.onMedia(message, source);
    if (message.kind === 'announce') return this.#member?.uploads.onAnnouncement(segment);

    this.#member?.uploads.onPiece(message);
    this.#host.counters.countPiece(
      message.bytes.length,
      source === 'http' && this.#session?.onFallback(message) === true,
    );
    if (segment.missingCount > 0) return;

    this.#reported.hasNewSegments = !this.#host.info.isLive;
    this.#sendHave(this.links?.open ?? []);
  }

  tick(): void {
    const nowMs = this.#world.nowMs();
    this.#member?.links.tick();
    this.#member?.uploads.tick();
    this.#session?.tick();
    if (this.#session?.needsSocket !== false || this.#gate.needsSocket) this.#socketNeededMs = nowMs;
    this.#socket.setWanted(nowMs - this.#socketNeededMs < socketLingerMs);

    const { atMs, slots, hasNewSegments } = this.#reported;
    const isChanged = slots !== this.#member?.uploads.slots || (hasNewSegments && nowMs - atMs > sourceQueryMs / 2);
    if (isChanged || nowMs - atMs >= reportEveryMs) this.#report();
  }

  get #usage(): Usage | undefined {
    return this.#host.info.countsUsage ? this.#host.counters.usage : undefined;
  }

  #onWelcome(signedTicket: Bytes, wallMs: number | undefined): void {
    this.#gate.onWelcome(ticketFormat.read(signedTicket)?.grant, wallMs);
    this.#member ??= this.#createMember(signedTicket);
    if (this.#session === undefined) this.#startSession();
    this.#session?.onWelcome();
    this.#report();
  }

  #createMember(signedTicket: Bytes): Member | undefined {
    const ticket = ticketFormat.read(signedTicket);
    if (ticket === undefined) return undefined;

    const { info, mayUpload, streamRate, segments, counters } = this.#host;
    const links: Links = new Links(
      this.#world,
      {
        allowsRemote: info.share === 'all',
        admits: (grant) => this.#gate.admits(grant),
        sendSignal: (to, signal, isLocal) => router.send(to, signal, isLocal),
        isNeeded: (id) => this.#session?.isNeeded(id) === true,
        onOpen: (link) => {
          this.#sendHave([link]);
          this.#session?.onOpen(link);
        },
        onMessage: (link, message) => this.#onLinkMessage(link, message),
        onClose: (id, wasOpen) => {
          uploads.onClose(id);
          this.#session?.onClose(id, wasOpen);
        },
      },
      { streamKey: bytesOfHex(info.publicKey), secretKey: this.#secretKey, ticket, signedTicket },
    );

    const onUploaded = (bytes: number): void => {
      counters.uploaded += bytes;
    };

    const uploads = new Uploads(
      this.#world,
      { isLive: info.isLive, mayUpload, streamRate, onUploaded },
      links,
      segments,
    );
    const isInRing = (): boolean => this.#session?.isInRing === true;
    const router = new SignalRouter({ id: ticket.id, links, socket: this.#socket, isInRing });
    return { id: ticket.id, links, uploads, router };
  }

  #startSession(): void {
    if (this.#member === undefined || this.#selected === undefined) return;

    const { info, mechanisms, mayUpload, counters, downloads, segments, latency, mayRelay } = this.#host;
    const { rendition, position } = this.#selected;
    const { id, links } = this.#member;
    const report = (): void => this.#report();
    const parts = { world: this.#world, id, rendition, links, socket: this.#socket, latency, report };

    this.#session = !info.isLive
      ? new FileSession(parts, position)
      : new LiveSession(parts, {
          mechanisms,
          mayUpload,
          firstLacking: (stripe) => downloads.firstLacking(rendition, stripe),
          newestSequence: () => segments.timelines[rendition]?.newest?.sequence ?? 0,
          feeds: (stripe) => this.feeds(stripe),
          count: () => ({ ...counters.recent, usage: this.#usage }),
          onUploaded: (bytes) => {
            counters.uploaded += bytes;
          },
          onMedia: (link, message) => {
            const segment = this.#onLinkMedia(link, message);
            return segment !== undefined && mayRelay(segment, message);
          },
        });

    this.#report();
  }

  #onHubMessage(message: HubMessage): void {
    if (message.kind === 'sources') this.#hasSources = true;

    if (message.kind === 'announce' || message.kind === 'piece') this.#host.receive(message, 'socket');
    else if (message.kind === 'signal')
      this.#member?.router.route({ ...message, kind: 'relay', leg: 'down', visited: [] });
    else if (message.kind !== 'welcome') this.#session?.onOrder(message);
  }

  #onLinkMessage(link: Link, message: LinkMessage): void {
    const { links, uploads, router } = this.#member!;
    switch (message.kind) {
      case 'announce':
      case 'piece':
        this.#onLinkMedia(link, message);
        return;
      case 'subscribe':
        return uploads.subscribe(link, message);
      case 'unsubscribe':
        return uploads.unsubscribe(link, message.stripe);
      case 'want':
        return uploads.onWant(link, message);
      case 'have':
        link.has = { rendition: message.rendition, runs: message.runs.slice(0, runsMax) };
        return this.#host.info.isLive ? undefined : this.#host.downloads.check();
      case 'ping':
        return links.send(link, { kind: 'pong', number: message.number, arrivedMs: this.#world.nowMs() });
      case 'pong':
        return uploads.onPong(link, message);
      case 'relay':
        return link.isLocal ? router.route(message) : undefined;
      default:
        return this.#session?.onMessage(link, message);
    }
  }

  /** Returns the segment if the message is valid. A forged one bans its sender. */
  #onLinkMedia(link: Link, message: MediaMessage): Segment | undefined {
    const verdict = this.#host.receive(message, link.isLocal && !link.isBetweenSites ? 'site' : 'remote');
    if (verdict === 'invalid') this.#member?.links.ban(link);
    return typeof verdict === 'string' ? undefined : verdict.segment;
  }

  #sendHave(links: readonly Link[]): void {
    if (this.#selected === undefined || links.length === 0) return;
    const { rendition } = this.#selected;
    const runs = this.#host.mayUpload ? this.#host.segments.runs(rendition) : [];
    for (const link of links) this.#member?.links.send(link, { kind: 'have', rendition, runs });
  }

  #report(): void {
    if (this.#isReportDue) return;
    this.#isReportDue = true;
    this.#world.after(reportDelayMs, () => {
      this.#isReportDue = false;
      if (this.#session === undefined || this.#member === undefined || this.#selected === undefined) return;

      if (this.#session.needsSocket) this.#socket.setWanted(true);
      const { info, segments, latency } = this.#host;
      const { rendition } = this.#selected;
      const { slots, hopMs } = this.#member.uploads;
      const budgetMs = budgetFor(latency.reachedMs);
      const runs = info.isLive ? [] : segments.runs(rendition);
      const state = { rendition, slots, hopMs, budgetMs, nat: this.#world.nat, runs };
      const { reported } = this.#session;
      const audience: Audience = reported.audience;
      const usage = info.isLive ? audience.usage : this.#usage;
      this.#socket.send({ kind: 'report', ...state, ...reported, usage });
      this.#reported = { atMs: this.#world.nowMs(), slots, hasNewSegments: false };
    });
  }
}
