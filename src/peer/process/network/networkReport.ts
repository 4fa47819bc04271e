import { isIP } from 'node:net';
import { isLoopback, splitAddress } from '../../../foundation/base/index.ts';
import type { LinkState } from '../../../foundation/network/protocol/index.ts';
import type { NetworkProblem, NetworkReport, PairReport } from '../../../management/httpApi/index.ts';

/** A member, with its answer to the survey. */
export interface SurveyedPeer {
  readonly name: string;
  readonly address: string;
  readonly isOlder: boolean;
  readonly isDead: boolean;
  /** Undefined if it has not answered. */
  readonly links: readonly LinkState[] | undefined;
}

/** Returns the path of each pair, and explains those that are not direct. */
export function networkReport(members: readonly SurveyedPeer[]): NetworkReport {
  const peers = [...members].sort((a, b) => (a.name < b.name ? -1 : 1));
  const pairs = peers.flatMap((peer) => pairsOf(peer, peers));
  const problems = [...peers.flatMap((peer) => problemOf(peer, peers) ?? []), ...soleForwarders(pairs)];
  return { pairs, problems };
}

function pairsOf({ name: from, links, isOlder }: SurveyedPeer, peers: readonly SurveyedPeer[]): readonly PairReport[] {
  const linkByPeer = new Map(links?.map((link) => [link.to, link]));

  return peers.flatMap(({ name: to, ...other }): PairReport[] => {
    if (to === from || (links === undefined && !isOlder)) return [];
    if (other.isDead) return [{ from, to, path: 'none' }];
    if (isOlder || other.isOlder) return [{ from, to, path: 'older' }];

    // In a large system a peer monitors only the links that it uses.
    const link = linkByPeer.get(to);
    if (link === undefined) return [];
    if (link.path === undefined) return [{ from, to, path: 'none' }];

    const { kind, via, roundTripMs } = link.path;
    return [{ from, to, path: kind, ...(via !== undefined && { via }), roundTripMs }];
  });
}

function problemOf(peer: SurveyedPeer, peers: readonly SurveyedPeer[]): NetworkProblem | undefined {
  const { name, address } = peer;
  const { host, port } = splitAddress(address);
  if (peer.isOlder) {
    const text = `${name} runs a version before 0.5.0, which needs all TCP ports open between the machines. Upgrade it before you close them.`;
    return { text, rules: [] };
  }
  if (peer.links === undefined) {
    const text = `${name} does not answer at ${address}. Start it. If it runs, open TCP port ${port} on its machine.`;
    return { text, rules: [`ufw allow ${port}/tcp`] };
  }

  const blocked = peers.filter((other) => linkOf(other, name)?.dialError !== undefined);
  if (blocked.length === 0) return undefined;

  const names = blocked.map((other) => other.name).join(', ');
  const source = sourceOf(peer, peers);
  const isDialled = peer.links.some(({ seenAs }) => seenAs !== undefined);
  if (!isDialled && isIP(host) !== 0 && isIP(host) === isIP(source) && !isLoopback(host) && source !== host) {
    const text = `${name} is behind NAT: ${names} cannot dial ${address}, so ${name} opens the connections. For direct paths, forward TCP port ${port} of ${source} to it, and start it with --advertise.`;
    return { text, rules: [] };
  }

  const causes = new Set(blocked.map((other) => causeOf(linkOf(other, name)!.dialError!)));
  const sources = new Set(blocked.map((other) => sourceOf(other, peers)));
  return {
    text: `${names} cannot reach TCP port ${port} of ${name} at ${host}: ${[...causes].join(', ')}. If the link is intact, open the port on ${name} and in the firewall of its provider.`,
    rules: [...sources].map(
      (from) => `ufw allow from ${isIP(from) === 0 ? 'any' : from} to any port ${port} proto tcp`,
    ),
  };
}

function linkOf({ links }: SurveyedPeer, to: string): LinkState | undefined {
  return links?.find((link) => link.to === to);
}

/** Returns the host from which the connections of a peer arrive at others. Behind NAT it is that of the router. */
function sourceOf({ name, address }: SurveyedPeer, peers: readonly SurveyedPeer[]): string {
  const { host } = splitAddress(address);
  const seen = peers.flatMap((other) => linkOf(other, name)?.seenAs?.replace(/^::ffff:/, '') ?? []);
  return seen.find((one) => one !== host) ?? host;
}

const causes: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'the connection is refused',
  ECONNRESET: 'the connection is reset',
  EHOSTUNREACH: 'no route to the host',
  ENETUNREACH: 'no route to the network',
  ENOTFOUND: 'the name does not resolve',
  EAI_AGAIN: 'the name does not resolve',
};

function causeOf(dialError: string): string {
  return causes[dialError] ?? dialError;
}

/** Names the third peers for which there is no substitute. */
function soleForwarders(pairs: readonly PairReport[]): readonly NetworkProblem[] {
  const linked = new Map<string, Set<string>>();
  for (const { from, to, path } of pairs)
    if (path === 'direct' || path === 'dial-back') linked.set(from, (linked.get(from) ?? new Set<string>()).add(to));

  return pairs.flatMap(({ from, to, via }) => {
    if (via === undefined || from > to) return [];
    const hasSubstitute = [...(linked.get(from) ?? [])].some((third) => third !== via && linked.get(to)?.has(third));
    if (hasSubstitute) return [];
    return [
      {
        text: `${from} and ${to} reach each other only through ${via}. If ${via} fails, they are cut off from each other.`,
        rules: [],
      },
    ];
  });
}
