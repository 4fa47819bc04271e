import { type PeerId, type PeerInfo, processOf } from '../../../foundation/membership/index.ts';
import { type CellConfig, majorityOf } from '../cellConfig.ts';

/** The failure domains of a peer: a failure of its zone or host affects all peers there. */
export type Locality = Pick<PeerInfo, 'zone' | 'host'>;

/** A peer with its locality. Its id says to which program its thread belongs. */
interface PlacedPeer extends Locality {
  readonly id: PeerId;
}

/**
 * The number of failure domains over which peers are spread. More zones are better, then more hosts, then more
 * programs.
 */
export interface Spread {
  readonly zones: number;
  readonly hosts: number;
  readonly programs: number;
}

/**
 * A host belongs to one zone, and a program to one host: equal names in two zones or on two hosts are different ones.
 */
export function spreadOf(stands: readonly PlacedPeer[]): Spread {
  const zones = new Set(stands.map(({ zone }) => zone));
  const hosts = new Set(stands.map(hostOf));
  const programs = new Set(stands.map(programAt));
  return { zones: zones.size, hosts: hosts.size, programs: programs.size };
}

/** Positive if the first spread is better. */
export function compareSpreads(a: Spread, b: Spread): number {
  return a.zones - b.zones || a.hosts - b.hosts || a.programs - b.programs;
}

/**
 * Picks `count` peers to add to those that are there already. Each one improves the spread as much as possible; of two
 * equal ones the earlier in the list is picked.
 */
export function pickDiverse<T extends PlacedPeer>(
  there: readonly PlacedPeer[],
  candidates: readonly T[],
  count: number,
): T[] {
  const chosen: T[] = [];
  const zones = new Set(there.map(({ zone }) => zone));
  const hosts = new Set(there.map(hostOf));
  const programs = new Set(there.map(programAt));
  const left = [...candidates];

  while (chosen.length < count && left.length > 0) {
    const gains = left.map(
      (one) =>
        (zones.has(one.zone) ? 0 : 4) + (hosts.has(hostOf(one)) ? 0 : 2) + (programs.has(programAt(one)) ? 0 : 1),
    );
    const [next] = left.splice(gains.indexOf(Math.max(...gains)), 1);
    zones.add(next!.zone);
    hosts.add(hostOf(next!));
    programs.add(programAt(next!));
    chosen.push(next!);
  }

  return chosen;
}

/**
 * The members with one replaced, if that improves the spread; undefined if nothing does. Replaces the last suitable
 * member, so that the first one stays if possible, by the first newcomer that is as good as any.
 */
export function betterSpread<T extends PlacedPeer>(members: readonly T[], fresh: readonly T[]): T[] | undefined {
  let best: T[] | undefined;
  let most = spreadOf(members);
  for (let i = members.length - 1; i >= 0; i--) {
    const others = members.filter((_, at) => at !== i);
    const [newcomer] = pickDiverse(others, fresh, 1);
    if (newcomer === undefined) return undefined;

    const spread = spreadOf([...others, newcomer]);
    if (compareSpreads(spread, most) <= 0) continue;

    best = [...others, newcomer];
    most = spread;
  }
  return best;
}

/**
 * Sentences about members that share a failure domain without need: they cover fewer zones, hosts or programs than they
 * could. Empty if nothing can be improved.
 */
export function sharedDomains(members: readonly { readonly id: PeerId }[], peers: readonly PeerInfo[]): string[] {
  const stands = peers.filter(({ id }) => members.some((member) => member.id === id));
  const alive = peers.filter(({ status }) => status === 'alive');
  const has = spreadOf(stands);
  const could = spreadOf(alive);
  const warnings: string[] = [];

  if (has.zones < Math.min(stands.length, could.zones)) {
    warnings.push(
      `${together(stands, ({ zone }) => zone, 'zone')}, while peers run in ${could.zones} zones: the system moves one copy`,
    );
  }

  if (has.hosts < Math.min(stands.length, could.hosts)) {
    warnings.push(
      `${together(stands, hostOf, 'host')}, while peers run on ${could.hosts} hosts: the system moves one copy`,
    );
  }

  if (has.programs < Math.min(stands.length, could.programs)) {
    warnings.push(
      `${together(stands, programAt, 'program')}, while ${could.programs} programs run: the system moves one copy`,
    );
  }

  return warnings;
}

/** Members that one failure would affect, like `a and b share zone east`. */
function together(
  stands: readonly PeerInfo[],
  place: (peer: PeerInfo) => string,
  what: 'zone' | 'host' | 'program',
): string {
  const first = stands.find((one) => stands.some((other) => other !== one && place(other) === place(one)))!;
  const names = stands.filter((one) => place(one) === place(first)).map(({ name }) => name);
  const called = what === 'program' ? processOf(first.id) : first[what];
  const name = called === '' ? `the ${what} without a name` : `${what} ${called}`;
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)} share ${name}`;
}

function hostOf({ zone, host }: Locality): string {
  return `${zone}\n${host}`;
}

function programAt(peer: PlacedPeer): string {
  return `${hostOf(peer)}\n${processOf(peer.id)}`;
}

/**
 * How many programs may fail, in the worst case, before the voting members are fewer than a majority. Negative: the
 * number of votes that are missing already.
 */
export function tolerableFailures(config: Pick<CellConfig, 'members'>, voting: readonly PeerId[]): number {
  const spare = voting.length - majorityOf(config);
  if (spare < 0) return spare;

  const seats = new Map<string, number>();
  for (const id of voting) seats.set(processOf(id), (seats.get(processOf(id)) ?? 0) + 1);

  // In the worst case the programs with the most members fail first.
  const largest = [...seats.values()].sort((a, b) => b - a);
  let left = spare;
  let failures = 0;
  for (const taken of largest) {
    left -= taken;
    if (left < 0) break;
    failures++;
  }

  return failures;
}
