import { encode } from '../base/index.ts';
import type { Address, World } from '../world/index.ts';
import type { Gossip } from './dissemination/gossip.ts';
import type { Refusal } from './joining.ts';
import type { Fact, PeerId, PeerInfo } from './membership.ts';
import type { OverlayMessage } from './messages.ts';
import { PeersWithoutData, withoutDataHint, withoutDataTopic } from './peersWithoutData.ts';
import type { PeerTable } from './peerTable.ts';
import { PeerVersions, peerVersion, versionTopic } from './peerVersions.ts';

/** The version information that a peer announces when it starts. */
export interface OwnVersion {
  readonly program: string;
  readonly level: number;
  /** False if it only sends requests. */
  readonly holds: boolean;
}

type Refuse = Extract<OverlayMessage, { readonly kind: 'refuse' }>;

/** Announces the program version of this peer, and refuses peers whose program is too old for the system. */
export class VersionExchange {
  readonly #world: World;
  readonly #table: PeerTable;
  readonly #gossip: Gossip;
  readonly #self: OwnVersion;
  readonly #onSaid: (fact: Fact) => void;
  readonly #versions = new PeerVersions();
  readonly #withoutData = new PeersWithoutData();
  #own: readonly Fact[] = [];

  constructor(world: World, table: PeerTable, gossip: Gossip, self: OwnVersion, onSaid: (fact: Fact) => void) {
    this.#world = world;
    this.#table = table;
    this.#gossip = gossip;
    this.#self = self;
    this.#onSaid = onSaid;
    this.say();
  }

  /** The facts that announce this peer's version; none at level 0, whose programs announce nothing. */
  get own(): readonly Fact[] {
    return this.#own;
  }

  /** Announces the version for the current generation of this peer. */
  say(): void {
    if (this.#self.level === 0) return;

    const { id, generation } = this.#table.self;
    const topic = versionTopic(id);
    // Higher than the versions of earlier generations, whatever their clocks were.
    const above = Math.max(0, ...this.#own.map((fact) => fact.version));
    const version = Math.floor(Math.max(this.#world.clock.wallMs(), above + 1));
    const { program, level, holds } = this.#self;
    this.#own = [{ topic, version, bytes: encode(peerVersion, { program, level, generation }) }];
    if (!holds) this.#own = [...this.#own, withoutDataHint({ id, generation }, version)];

    for (const fact of this.#own) {
      this.#gossip.acceptHint(fact);
      this.#versions.learn(fact);
      this.#onSaid(fact);
    }
  }

  learn(fact: Fact): void {
    if (this.#own.some(({ topic }) => topic === fact.topic)) {
      // Announced in an earlier generation, by a clock that ran ahead.
      this.#own = [fact];
      return this.say();
    }
    this.#versions.learn(fact);
    this.#withoutData.learn(fact);
    this.#removeStrangers();
  }

  /** Why the peer cannot join; undefined if its program is recent enough. */
  refusalOf(peer: Pick<PeerInfo, 'id' | 'generation'>): Refusal | undefined {
    const { level } = this.#versions;
    return this.#versions.of(peer).level < level ? { reason: tooOld(level), isFinal: true } : undefined;
  }

  /** Present peers whose program is too old, with their refusals: they joined while the level was being raised. */
  outdated(): { readonly address: Address; readonly refusal: Refuse }[] {
    if (this.#versions.level === 0) return [];
    return this.#table.others().flatMap((peer) => {
      const refusal = this.refusalOf(peer);
      return refusal === undefined
        ? []
        : [{ address: peer.address, refusal: { kind: 'refuse', peer: peer.id, ...refusal } }];
    });
  }

  /** Whether another peer refused this one only because it does not know this peer's version yet. */
  isMistaken({ reason }: Refuse): boolean {
    for (let level = 1; level <= this.#self.level; level++) if (reason === tooOld(level)) return true;
    return false;
  }

  /** Removes the versions of peers that are no longer in the table. */
  #removeStrangers(): void {
    const isKnown = (peer: PeerId): boolean => this.#table.get(peer) !== undefined;
    for (const id of this.#versions.removeStrangers(isKnown)) this.#gossip.forgetHint(versionTopic(id));
    for (const id of this.#withoutData.removeStrangers(isKnown)) this.#gossip.forgetHint(withoutDataTopic(id));
  }
}

function tooOld(level: number): string {
  return (
    `the system has been upgraded to feature level ${level}, which this program does not know: ` +
    'start this peer with the version that the other peers run (selfman status shows it)'
  );
}
