import type { PeerId, PeerInfo } from '../../../foundation/membership/index.ts';
import type { CellConfig, Member } from '../cellConfig.ts';
import { betterSpread, type Locality, pickDiverse, type Spread, spreadOf } from './failureDomains.ts';

/** A cell with more members drops those that are dead for good, even if there is no replacement. */
const membersWithDeadMax = 3;

/** The peers that should hold a cell: its members, and learners, which hold a copy without a vote. */
export interface Placement {
  readonly members: readonly Member[];
  readonly learners: readonly Member[];
  /** Peers that do not answer but may come back. Leaving members wait for them. */
  readonly awaited: readonly PeerId[];
}

interface PlacementRequest {
  readonly config: CellConfig;
  /** All peers, sorted by position. */
  readonly peers: readonly PeerInfo[];
  /** Peers that have been dead for too long: members among them are to be replaced. */
  readonly lost: ReadonlySet<PeerId>;
  /** The leader, which is kept if some member must go. */
  readonly leader: PeerId;
  readonly replicas: number;
}

/**
 * Chooses the members of a cell: first the current ones, then peers in other zones, on other hosts, of other programs,
 * clockwise from the home position. If nothing else needs a change, one member is replaced by a newcomer that improves
 * the spread: more zones, or as many and more hosts, or as many of both and more programs. This repeats until no
 * newcomer is better.
 *
 * The number of members is odd, and as large as the peers and the policy allow. It shrinks when the replication factor
 * is lowered. It shrinks because of members that are dead for good and cannot be replaced, so that the others survive
 * more failures, but never below three. It shrinks when a member leaves, but not while a member or a possible replacement
 * is away. If there are too few peers for the next odd number, the remaining
 * ones hold a copy without a vote.
 */
export function place(request: PlacementRequest): Placement {
  const outlook = new Outlook({ ...request, peers: settledMembers(request) ?? request.peers });
  return waitForAbsent(outlook) ?? exchangeOne(outlook) ?? chooseMembers(outlook);
}

/** The spread of all peers of a view, which all cells of a peer share. */
const spreads = new WeakMap<readonly PeerInfo[], Spread>();

/** Returns the members if they are complete, alive and spread as far as possible: then no other peer matters. */
function settledMembers({
  config: { members },
  peers,
  lost,
  replicas,
}: PlacementRequest): readonly PeerInfo[] | undefined {
  const ids = new Set(members.map(({ id }) => id));
  const alive = peers.filter(({ id, status }) => ids.has(id) && status === 'alive' && !lost.has(id));
  if (members.length !== replicas || alive.length !== replicas) return undefined;

  const has = spreadOf(alive);
  const could = spreads.get(peers) ?? spreadOf(peers);
  spreads.set(peers, could);

  const isBest = (domain: keyof Spread): boolean => has[domain] === Math.min(replicas, could[domain]);
  return isBest('zones') && isBest('hosts') && isBest('programs') ? alive : undefined;
}

/** The peers that are available to a cell, by role. */
class Outlook {
  readonly members: readonly Member[];
  readonly replicas: number;
  /** Members that are neither leaving nor lost, the leader first. */
  readonly staying: readonly StandingMember[];
  /** Other peers that are alive, clockwise from the home position. */
  readonly newcomers: readonly StandingMember[];
  /** The newcomers that spread the cell best, together with the staying members. */
  readonly fresh: readonly Member[];
  /** Peers that are away but may come back. */
  readonly absent: readonly PeerId[];
  /** Members that are lost for good. */
  readonly dead: readonly Member[];
  readonly hasLeavers: boolean;
  readonly #peers: ReadonlyMap<PeerId, PeerInfo>;

  constructor({ config, peers, lost, leader, replicas }: PlacementRequest) {
    this.#peers = new Map(peers.map((peer) => [peer.id, peer]));
    const { members } = config;
    const isGoing = ({ id }: Member): boolean => ['leaving', 'left'].includes(this.#peers.get(id)?.status ?? '');
    const staying = members.filter((member) => !isGoing(member) && !lost.has(member.id));
    staying.sort((a, b) => Number(b.id === leader) - Number(a.id === leader));
    this.members = members;
    this.replicas = replicas;
    this.staying = staying.map((member) => this.#standing(member));
    this.newcomers = clockwise(config, peers)
      .filter(({ id, status }) => status === 'alive' && !this.isMember(id))
      .map(({ id, address }) => this.#standing({ id, address }));
    this.fresh = pickDiverse(this.staying, this.newcomers, replicas).map(memberOf);
    this.absent = peers
      .filter(({ id, status }) => status === 'suspected' || (status === 'dead' && !lost.has(id)))
      .map(({ id }) => id);
    this.dead = members.filter((member) => lost.has(member.id) && !isGoing(member));
    this.hasLeavers = members.some(isGoing);
  }

  /** How many members are possible with `more` additional peers. */
  possible(more = 0): number {
    const count = Math.min(this.replicas, this.staying.length + this.newcomers.length + more);
    return count % 2 === 0 ? count - 1 : count;
  }

  isMember(peer: PeerId): boolean {
    return this.members.some(({ id }) => id === peer);
  }

  isAlive({ id }: Member): boolean {
    return this.#peers.get(id)?.status === 'alive';
  }

  #standing(member: Member): StandingMember {
    const { zone = '', host = '' } = this.#peers.get(member.id) ?? {};
    return { ...member, zone, host };
  }
}

/** Keeps the members as they are if some are leaving and their only possible replacements may be back soon. */
function waitForAbsent(outlook: Outlook): Placement | undefined {
  const { members, replicas, staying, newcomers, fresh, absent, hasLeavers } = outlook;
  const outsiders = absent.filter((id) => !outlook.isMember(id));
  // A member that is away has no reliable copy now, but will have one when it is back.
  const isWorthWaiting = outlook.possible() < outlook.possible(outsiders.length) || outsiders.length < absent.length;
  const mustWait = outlook.possible() < members.length && isWorthWaiting && hasLeavers;
  if (staying.length + newcomers.length > 0 && !mustWait) return undefined;
  return { members, learners: fresh.slice(0, replicas), awaited: absent };
}

/** If nothing else needs a change, replaces one member by a newcomer that improves the spread. */
function exchangeOne(outlook: Outlook): Placement | undefined {
  const { members, staying, newcomers } = outlook;
  if (outlook.possible() !== members.length || !members.every((member) => outlook.isAlive(member))) return undefined;
  const better = betterSpread(staying, newcomers)?.map(memberOf);
  return better && { members: better, learners: better.filter(({ id }) => !outlook.isMember(id)), awaited: [] };
}

/**
 * Prefers members that are present, then those that are away, then newcomers; lost members only if there are no others.
 */
function chooseMembers(outlook: Outlook): Placement {
  const { members, replicas, staying, fresh, dead, hasLeavers } = outlook;
  const sizeKept = dead.length > 0 ? Math.min(members.length, membersWithDeadMax) : members.length;
  const size = hasLeavers ? outlook.possible() : Math.min(replicas, Math.max(outlook.possible(), sizeKept));
  const alive = staying.filter((member) => outlook.isAlive(member));
  const others = staying.filter((member) => !alive.includes(member));
  const kept = [...pickDiverse([], alive, size), ...others].map(memberOf);
  const chosen = [...kept, ...fresh].slice(0, size);
  chosen.push(...dead.slice(0, size - chosen.length));

  const added = fresh.filter((peer) => chosen.includes(peer));
  const standby = fresh.filter((peer) => !chosen.includes(peer)).slice(0, Math.max(0, replicas - size));
  return { members: chosen, learners: [...added, ...standby], awaited: [] };
}

interface StandingMember extends Member, Locality {}

function memberOf({ id, address }: StandingMember): Member {
  return { id, address };
}

/** The peers in ring order, beginning at the home position, which is the last one in the cell's range. */
function clockwise(config: CellConfig, peers: readonly PeerInfo[]): readonly PeerInfo[] {
  const { to } = config;
  let home = -1;
  peers.forEach(({ seat }, i) => {
    if (to === undefined || seat < to) home = i;
  });
  return home <= 0 ? peers : [...peers.slice(home), ...peers.slice(0, home)];
}
