import { assert, keyOfBytes } from '../base/index.ts';
import { type Context, component } from '../component/index.ts';
import { type Address, Durability, Links, type World } from '../world/index.ts';
import { Digests } from './digests.ts';
import { AntiEntropy, type AntiEntropyEffects } from './dissemination/antiEntropy.ts';
import { Gossip, nothingNew } from './dissemination/gossip.ts';
import { DuplicateIdentity } from './duplicateIdentity.ts';
import { Reports } from './failureDetection/reports.ts';
import { Founding, type FoundingEffects, reachBegin } from './founding.ts';
import { type FirstMember, type FoundingMessage, foundingProtocol } from './foundingMessages.ts';
import { admission, Joining, type JoiningEffects, leftForGood, originalOf } from './joining.ts';
import {
  announcedTo,
  listenFirstMs,
  savePeersEveryMs,
  seatBytes,
  strangerEveryMs,
  strangersMax,
  syncEveryMs,
  tellAllMax,
} from './limits.ts';
import { type Fact, Membership, type PeerId, type PeerInfo } from './membership.ts';
import { type News, type OverlayMessage, overlayProtocol } from './messages.ts';
import { MembershipMonitor, type MembershipMonitorEffects } from './monitor.ts';
import { isAboutData } from './peersWithoutData.ts';
import { PeerTable } from './peerTable.ts';
import { isAboutVersions } from './peerVersions.ts';
import { type Beginning, PersistedPeers, type SystemMembership } from './persistedPeers.ts';
import { VersionExchange } from './versionExchange.ts';

export interface OverlayInit {
  readonly world: World;
  readonly self: {
    readonly id: PeerId;
    readonly name: string;
    readonly address: Address;
    readonly redis: string;
    readonly http: string;
    readonly zone: string;
    readonly host: string;
  };
  /** The program version of this peer and the feature level that it supports. */
  readonly version: { readonly program: string; readonly level: number };
  /** False: this peer holds no data and only sends requests. It announces this to the others. */
  readonly holds?: boolean | undefined;
  /** Peers to join through. Without contacts and with an empty folder this peer creates a new system. */
  readonly contacts: readonly Address[];
  /**
   * How an empty peer finds its system. By default it joins through its contacts, or creates a system if it has none.
   */
  readonly start?: OverlayStart | undefined;
}

export interface OverlayStart {
  /**
   * All contacts are started with the same list and create a system together if none exists. This many of them hold its
   * first cell.
   */
  readonly firstMembers?: number | undefined;
  /** The folder holds no cell. */
  readonly isWithoutCells: boolean;
  /** Wait first for calls from peers of an existing system: this peer may replace one that lost its disk. */
  readonly listensFirst: boolean;
}

const ports = {
  provides: { membership: Membership },
  requires: { network: overlayProtocol.port, founding: foundingProtocol.port, links: Links, durability: Durability },
} as const;
type Ports = Context<typeof ports.provides, typeof ports.requires>;

/**
 * Joins the system, monitors which peers are alive and spreads facts. Every peer knows every other, which suits some
 * hundreds of peers.
 */
export const Overlay = component('overlay', {
  ...ports,
  setup: (context, init: OverlayInit) => void new OwnMembership(context, init),
});

class OwnMembership {
  readonly #context: Ports;
  readonly #world: World;
  readonly #init: OverlayInit;
  readonly #persistedPeers: PersistedPeers;
  readonly #table: PeerTable;
  readonly #reports: Reports;
  readonly #gossip: Gossip;
  readonly #antiEntropy: AntiEntropy;
  readonly #membershipMonitor: MembershipMonitor;
  readonly #joining: Joining;
  readonly #founding: Founding | undefined;
  readonly #duplicateIdentity: DuplicateIdentity;
  readonly #versions: VersionExchange;
  /** When a peer of another system was last met at an address. */
  readonly #strangersMs = new Map<Address, number>();
  #belonging: SystemMembership | undefined;
  #foundingTicket: number | undefined;
  #beginning: Beginning | undefined;
  #isMember = false;
  /** This peer has no contacts and waits for calls from other peers. */
  #isListening = false;
  #viewIsStale = false;
  #peersAreUnsaved = false;

  constructor(context: Ports, init: OverlayInit) {
    this.#context = context;
    this.#world = init.world;
    this.#init = init;
    this.#persistedPeers = new PersistedPeers(init.world.storage);

    const stored = this.#persistedPeers.belonging();
    this.#beginning = this.#persistedPeers.beginning();

    const firstMembers = init.start?.firstMembers;
    const isAsNew = firstMembers !== undefined && init.start?.isWithoutCells && this.#beginning?.hasCell !== true;
    this.#belonging = stored === 'damaged' || isAsNew ? undefined : stored;

    const seat = this.#belonging?.seat ?? randomSeat(init.world);
    const revision = this.#persistedPeers.statementOf(init.self.id) + 1;
    const generation = init.world.entropy.u32();
    const digests = new Digests();
    this.#table = new PeerTable({ ...init.self, seat, status: 'alive', revision, generation, cut: 0 }, digests);
    this.#reports = new Reports(digests);
    this.#gossip = new Gossip(this.#table, this.#reports);

    const effects = this.#effects();
    this.#antiEntropy = new AntiEntropy(init.world, this.#table, this.#gossip, effects);
    this.#membershipMonitor = new MembershipMonitor(init.world, this.#table, this.#reports, this.#gossip, effects);
    this.#joining = new Joining(init.world, init.contacts, effects);

    if (firstMembers !== undefined) {
      const plan = { peers: init.contacts, members: firstMembers };
      this.#founding = new Founding(init.world, init.self, plan, effects);
    }

    this.#duplicateIdentity = new DuplicateIdentity(this.#table, effects.send);
    const version = { ...init.version, holds: init.holds !== false };
    this.#versions = new VersionExchange(init.world, this.#table, this.#gossip, version, (fact) => {
      if (this.#isMember) context.provides.membership.emit.hint(fact);
    });

    this.#subscribe();
    context.onStart(() => this.#start(stored === 'damaged'));
  }

  #effects(): MembershipMonitorEffects & AntiEntropyEffects & JoiningEffects & FoundingEffects {
    const { ref, provides } = this.#context;
    return {
      ref,
      send: (to, message) => this.#send(to, message),
      sendJoin: (to, info) => this.#sendJoin(to, info, ''),
      sendNews: (to) => this.#sendNews(to),
      learn: (news) => this.#learn(news),
      shown: (info) => this.#shown(info),
      wasCutOut: () => this.#beginGeneration(0),
      outnumbered: (number) => this.#catchUp(number),
      trouble: (reason, isFinal) => provides.membership.emit.trouble({ reason, isFinal }),
      sendFounding: (to, message) => this.#context.requires.founding.emit.send({ to, message }),
      begin: (systemId, members) => this.#join(systemId, false, members),
      join: () => this.#joining.askOnce(this.#table.self),
    };
  }

  #subscribe(): void {
    const { network, founding, durability, links } = this.#context.requires;
    const { membership } = this.#context.provides;
    network.on.received(({ from, message }) => this.#receive(from, message));
    durability.on.committed(({ ticket }) => {
      if (ticket === this.#foundingTicket) this.#becomeMember();
    });

    founding.on.received(({ from, message }) => this.#onFounding(from, message));
    links.on.down(({ address }) => this.#membershipMonitor.linkBroke(address));
    links.on.refused(({ address, reason, systemId }) => {
      if (!this.#isMember) this.#joining.refused(`${address}: ${reason}`, false);
      else if (systemId !== undefined) this.#meetStranger(address, systemId);
    });

    membership.on.publish((fact) => {
      this.#endFounding();
      if (!this.#gossip.acceptHint(fact)) return;
      this.#versions.learn(fact);
      membership.emit.hint(fact);
      this.#announce(fact);
    });

    membership.on.forget(({ topic }) => this.#gossip.forgetHint(topic));
    membership.on.repeat(() => this.#repeat());
    membership.on.prepareToLeave(() => this.#restate({ status: 'leaving' }));
    membership.on.leave(() => this.#sayGoodbye());
  }

  #start(isDamaged: boolean): void {
    if (!isDamaged && !this.#persistedPeers.hasLeft(this.#table.self.id)) return this.#begin();
    const reason = isDamaged
      ? 'the record of the system in this data folder is damaged. Start with an empty folder and --join: ' +
        'the other peers have the data'
      : leftForGood(this.#table.self.name);
    this.#context.provides.membership.emit.trouble({ reason, isFinal: true });
  }

  #begin(): void {
    if (this.#belonging !== undefined) {
      for (const info of this.#persistedPeers.peers()) this.#table.accept(info);
      this.#becomeMember();
    } else if (this.#founding !== undefined) {
      this.#founding.ask();
    } else if (this.#init.contacts.length === 0) {
      this.#beginAlone();
    } else {
      this.#joining.ask(this.#table.self);
    }
  }

  /** Creates a new system. With `listensFirst`, only if no peer calls this address meanwhile. */
  #beginAlone(): void {
    const begin = (): void => {
      this.#isListening = false;
      this.#join(this.#world.entropy.hex(16), true);
    };
    if (this.#init.start?.listensFirst !== true) return begin();
    this.#isListening = true;
    this.#world.timer.after(
      listenFirstMs,
      this.#context.ref(() => {
        if (this.#isListening) begin();
      }),
    );
  }

  /**
   * A peer of another system contacts this one, or answers at the address of a known peer. It is informed from time to
   * time, so that its side notices too.
   */
  #meetStranger(address: Address, systemId: string): void {
    const now = this.#world.clock.monotonicMs();
    if (now - (this.#strangersMs.get(address) ?? Number.NEGATIVE_INFINITY) < strangerEveryMs) return;

    if (this.#strangersMs.size >= strangersMax) this.#strangersMs.clear();
    this.#strangersMs.set(address, now);
    this.#send(address, { kind: 'ack', sequence: 0 });

    const known = this.#table.all().find((peer) => peer.address === address);
    if (known === undefined) return;

    const text = () =>
      `the peer at ${address} belongs to another system, ${systemId}, but ${known.name} of this system was there. ` +
      `If ${known.name} has lost its disk, start it again with --join and an empty folder`;
    this.#world.log.note('warn', 'membership', text);
  }

  /** Peers of a system call the peer that had this address before. */
  #wasCalled(from: Address): void {
    this.#isListening = false;
    const { address } = this.#table.self;
    const reason =
      `this peer has not created a new system, because the system of ${from} had a peer at ${address}. ` +
      `If this is that peer without its data, start with --join ${from}, and it gets the data again. ` +
      'To create a new system all the same, start with --new';
    this.#context.provides.membership.emit.trouble({ reason, isFinal: true });
  }

  /** Saves the system that this peer belongs to from now on. The peer is a member once that is synced. */
  #join(systemId: string, isFounding: boolean, firstMembers: readonly FirstMember[] = []): void {
    assert(this.#belonging === undefined, 'SYS-2: a folder that belongs to a system is about to join another');
    this.#founding?.done();
    this.#belonging = { systemId, seat: this.#table.self.seat, isFounding };
    this.#beginning = this.#founding && { members: firstMembers, hasCell: false };
    this.#foundingTicket = this.#persistedPeers.saveBelonging(this.#belonging, this.#beginning);
  }

  /** Handles questions of peers that do not know a system yet. */
  #onFounding(from: Address, message: FoundingMessage): void {
    if (!this.#isMember) return this.#founding?.receive(from, message);
    if (message.kind !== 'ask' || message.peer === this.#table.self.id) return;
    const { systemId } = this.#belonging!;
    const members = this.#beginning?.members ?? [];
    const answer = { kind: 'begin', nonce: message.nonce, systemId, members } as const;
    this.#context.requires.founding.emit.send({ to: from, message: answer });
  }

  #becomeMember(): void {
    const { systemId, isFounding } = this.#belonging!;
    if (this.#firstMembers !== undefined) reachBegin(this.#world.log, 'begin/3 belongs to a system');
    this.#isMember = true;
    this.#joining.done();
    this.#context.requires.links.emit.setSystem({ systemId });
    this.#context.provides.membership.emit.joined({ systemId, isFounding, firstMembers: this.#firstMembers });
    this.#repeat();
    this.#membershipMonitor.start();
    this.#introduce();

    this.#every(syncEveryMs, () => {
      this.#antiEntropy.syncWithRandomPeer();
      for (const { address, refusal } of this.#versions.outdated()) this.#send(address, refusal);
      // All known peers may have moved, and those named as first members may have started later or at another address.
      const lacksSomebody = this.#table.others().length === 0 || this.#table.dead().length > 0;
      if (lacksSomebody) for (const to of this.#contactsToCompare()) this.#antiEntropy.begin(to);
    });

    this.#every(savePeersEveryMs, () => this.#savePeers());
  }

  /** The peers with which this one creates the first cell; undefined once a cell is known to exist. */
  get #firstMembers(): readonly FirstMember[] | undefined {
    const { members = [], hasCell = true } = this.#beginning ?? {};
    return !hasCell && members.some(({ id }) => id === this.#table.self.id) ? members : undefined;
  }

  /** A cell exists: this folder never creates a first cell again. */
  #endFounding(): void {
    const hasCell = this.#beginning?.hasCell !== false;
    if (this.#belonging === undefined || (!this.#belonging.isFounding && hasCell)) return;
    this.#belonging = { ...this.#belonging, isFounding: false };
    this.#beginning = this.#beginning && { ...this.#beginning, hasCell: true };
    this.#persistedPeers.saveBelonging(this.#belonging, this.#beginning);
  }

  get #contacts(): readonly Address[] {
    return this.#init.contacts.filter((address) => address !== this.#table.self.address);
  }

  /** In a large system all peers would exchange their views with the same contacts, so live peers are left out. */
  #contactsToCompare(): readonly Address[] {
    if (this.#table.size <= tellAllMax) return this.#contacts;
    const alive = new Set(this.#table.others().map(({ address }) => address));
    return this.#some(this.#contacts.filter((address) => !alive.has(address)));
  }

  /** Tells some peers that this one is back. They may have marked it dead, and they inform the others. */
  #introduce(): void {
    const { systemId } = this.#belonging!;
    const known = [...this.#some(this.#table.others()), ...this.#some(this.#table.dead())];
    const addresses = new Set([...this.#init.contacts, ...known.map((peer) => peer.address)]);
    addresses.delete(this.#table.self.address);
    for (const to of addresses) this.#sendJoin(to, this.#table.self, systemId);
  }

  /** Asks to join. The version goes first, in the same frame, because a peer without a known version can be refused. */
  #sendJoin(to: Address, info: PeerInfo, systemId: string): void {
    const { own } = this.#versions;
    if (own.length > 0) this.#send(to, { kind: 'news', news: { ...nothingNew, facts: own } });
    this.#send(to, { kind: 'join', info, systemId });
  }

  #receive(from: Address, message: OverlayMessage): void {
    if (this.#isListening && isCall(message)) return this.#wasCalled(from);
    if (!this.#isMember && message.kind !== 'welcome' && message.kind !== 'refuse') return;
    switch (message.kind) {
      case 'join':
        return this.#admit(from, message.info, message.systemId);
      case 'welcome':
        return this.#welcomed(message.systemId, message.news);
      case 'refuse':
        if (message.peer !== this.#table.self.id || this.#versions.isMistaken(message)) return;
        if (this.#isMember) this.#context.provides.membership.emit.trouble(message);
        else this.#joining.refused(message.reason, message.isFinal);
        return;
      case 'ping':
        if (this.#table.byGeneration(message.from) === undefined) this.#antiEntropy.begin(from);
        return this.#membershipMonitor.answer(from, message);
      case 'ack':
        return this.#duplicateIdentity.acknowledged(message.sequence)
          ? undefined
          : this.#membershipMonitor.receive(from, message);
      case 'pingFor':
      case 'vouch':
        return this.#membershipMonitor.receive(from, message);
      case 'news':
        return this.#learn(message.news);
      case 'digest':
      case 'sections':
      case 'difference':
        return this.#antiEntropy.receive(from, message);
      case 'buried':
        if (message.generation === this.#table.self.generation) this.#objectTo(message.revision);
        return;
      default:
        if (!this.#membershipMonitor.agree(from, message)) this.#antiEntropy.begin(from);
    }
  }

  #admit(from: Address, info: PeerInfo, theirSystemId: string): void {
    const refusal = this.#versions.refusalOf(info) ?? admission(this.#table, info, theirSystemId);
    if (refusal !== undefined) {
      const original = originalOf(this.#table, info);
      if (original !== undefined) this.#duplicateIdentity.suspect(from, original);
      this.#send(from, { kind: 'refuse', peer: info.id, ...refusal });
      return;
    }

    this.#learn({ ...nothingNew, peers: [info] });
    const { systemId } = this.#belonging!;
    const known = this.#table.get(info.id);
    if (theirSystemId === '') this.#send(from, { kind: 'welcome', systemId, news: this.#gossip.everything() });
    else if (known !== undefined) this.#send(from, { kind: 'news', news: { ...nothingNew, peers: [known] } });
    if (theirSystemId !== '') this.#antiEntropy.begin(from);
  }

  #welcomed(systemId: string, news: News): void {
    const isAwaited = this.#founding === undefined || this.#founding.mayJoin(systemId);
    const isJoining = this.#belonging === undefined && isAwaited;
    if (isJoining) this.#join(systemId, false, this.#founding?.membersOf(systemId));
    if (this.#belonging?.systemId === systemId) this.#learn(news);
    // It is a member once its contacts are stored, so that it knows them after any restart.
    if (isJoining) this.#foundingTicket = this.#persistedPeers.savePeers(this.#table.all());
  }

  #learn(news: News): void {
    for (const cut of news.cuts) this.#membershipMonitor.cutOut(cut);
    for (const info of news.peers) {
      if (info.id === this.#table.self.id) this.#object(info);
      else this.#hearOf(info);
      if (info.generation === this.#table.self.generation && info.id < this.#table.self.id) this.#beginGeneration(0);
    }
    for (const report of news.reports) this.#membershipMonitor.hear(report);
    for (const fact of news.facts) {
      if (!this.#gossip.acceptHint(fact)) continue;
      this.#versions.learn(fact);
      if (!isAboutVersions(fact) && !isAboutData(fact)) this.#endFounding();
      if (this.#isMember) this.#context.provides.membership.emit.hint(fact);
    }
  }

  #hearOf(info: PeerInfo): void {
    const before = this.#table.get(info.id);
    if (!this.#table.accept(info)) return this.#gossip.heardAgain(info.id);
    this.#changed(this.#table.get(info.id)!, before);
  }

  /** Corrects wrong information about this peer by publishing a higher revision. */
  #object(said: PeerInfo): void {
    const { self } = this.#table;
    if (self.status === 'left') return;
    if (said.generation === self.generation && said.cut > 0) return this.#beginGeneration(said.revision);
    const isSame = said.generation === self.generation && said.status === self.status && said.address === self.address;
    if (said.revision < self.revision || (said.revision === self.revision && isSame)) return;
    this.#objectTo(said.revision);
  }

  /** Publishes that this peer is alive, under a revision higher than `revision`. */
  #objectTo(revision: number): void {
    if (this.#table.self.status !== 'left' && revision >= this.#table.self.revision) this.#restate({}, revision);
  }

  /** The generation of this peer was removed, or another peer uses it too: begins a new one (MEM-3). */
  #beginGeneration(above: number): void {
    if (this.#table.self.status === 'left') return;
    this.#restate({ generation: this.#world.entropy.u32() }, above);
    this.#versions.say();
  }

  /** Other peers know of removals that this one missed, and the removed peers are back. */
  #catchUp(number: number): void {
    this.#table.number = number;
    this.#showViewSoon();
  }

  #restate(change: { status?: 'leaving'; generation?: number }, above = 0): void {
    const before = this.#table.self;
    this.#changed(this.#table.refute(change, above), before);
  }

  #sayGoodbye(): void {
    const info = this.#table.refute({ status: 'left' });
    // The other peers remove it from their tables eventually.
    this.#persistedPeers.savePeers(this.#table.all());
    for (const peer of this.#table.others()) {
      this.#send(peer.address, { kind: 'news', news: { ...nothingNew, peers: [info] } });
    }
    this.#showView();
  }

  /** A peer published a new revision: passes it on. */
  #changed(info: PeerInfo, before: PeerInfo | undefined): void {
    this.#gossip.spreadPeer(info.id);
    this.#membershipMonitor.restated(before, info);
    this.#peersAreUnsaved = true;
    this.#shown(info);
  }

  /** The status of a peer in the view changed. */
  #shown({ id, status, revision }: PeerInfo): void {
    this.#world.log.note('info', 'membership', () => `${id} is ${status} (${revision})`);
    this.#showViewSoon();
  }

  #showViewSoon(): void {
    if (this.#viewIsStale || !this.#isMember) return;
    this.#viewIsStale = true;
    this.#context.atTurnEnd(() => this.#showView());
  }

  #showView(): void {
    this.#viewIsStale = false;
    this.#context.provides.membership.emit.view(this.#table.view(this.#belonging!.systemId));
  }

  /**
   * Emits all facts. Facts from the welcome wait until this peer is a member, because their receivers may send messages
   * at once.
   */
  #repeat(): void {
    if (!this.#isMember) return;
    this.#showView();
    for (const fact of this.#gossip.facts) this.#context.provides.membership.emit.hint(fact);
  }

  /**
   * Sends a new fact to some peers at once, since requests may be waiting for a new leader. Gossip reaches the rest.
   */
  #announce(fact: Fact): void {
    for (const { address } of this.#some(this.#table.others())) {
      this.#send(address, { kind: 'news', news: { ...nothingNew, facts: [fact] } });
    }
  }

  #some<T>(peers: readonly T[]): T[] {
    const left = [...peers];
    const some: T[] = [];
    while (some.length < announcedTo && left.length > 0) {
      some.push(...left.splice(Math.floor(this.#world.entropy.fraction() * left.length), 1));
    }
    return some;
  }

  #savePeers(): void {
    if (!this.#peersAreUnsaved) return;
    this.#peersAreUnsaved = false;
    this.#persistedPeers.savePeers(this.#table.all());
  }

  #every(ms: number, action: () => void): void {
    const again = this.#context.ref(() => {
      action();
      this.#world.timer.after(ms, again);
    });
    this.#world.timer.after(ms, again);
  }

  /** Attaches changes to messages that are sent anyway. */
  #sendNews(to: Address): void {
    const news = this.#gossip.news();
    if (news !== undefined) this.#send(to, { kind: 'news', news });
  }

  #send(to: Address, message: OverlayMessage): void {
    this.#context.requires.network.emit.send({ to, message });
  }
}

/** Whether only members of a system send that message. */
function isCall(message: OverlayMessage): boolean {
  return ['ping', 'digest', 'buried'].includes(message.kind) || (message.kind === 'join' && message.systemId !== '');
}

function randomSeat(world: World): string {
  const bytes = new Uint8Array(seatBytes);
  for (let i = 0; i < seatBytes; i++) bytes[i] = world.entropy.u32() & 0xff;
  return keyOfBytes(bytes);
}
