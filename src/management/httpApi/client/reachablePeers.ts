import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { isLoopback } from '../../../foundation/base/index.ts';
import type { PeerReport } from '../index.ts';

/**
 * The peers with the addresses at which this machine reaches them. A loopback address of a peer on another machine
 * becomes empty, because the same address on this machine may belong to an unrelated system. The peer that sent the
 * report keeps its loopback addresses if it was reached over the loopback, for example through a tunnel.
 *
 * `reachedAt`: the address at which that peer was reached; undefined on its own machine.
 */
export async function reachablePeers(
  reachedAt: string | undefined,
  { self, peers }: { readonly self: Pick<PeerReport, 'name'>; readonly peers: readonly PeerReport[] },
): Promise<PeerReport[]> {
  const isReachedHere = reachedAt === undefined || (await isHere(hostIn(reachedAt)));
  const reached = async (peer: PeerReport): Promise<PeerReport> => {
    const isOpen = ![peer.http, peer.redis].some((address) => isLoopback(hostIn(address)));
    const host = hostIn(peer.address);
    const isOfAsked = isLoopback(host) || peer.name === self.name;
    if (isOpen || (isOfAsked && isReachedHere) || (!isLoopback(host) && (await isHere(host)))) return peer;
    const away = (address: string): string => (isLoopback(hostIn(address)) ? '' : address);
    return { ...peer, http: away(peer.http), redis: away(peer.redis) };
  };
  return Promise.all(peers.map(reached));
}

/** Returns the HTTP address of a peer by the same rules. Throws if this machine cannot reach it. */
export async function httpAddressOf(
  peer: PeerReport,
  reachedAt: string | undefined,
  self: Pick<PeerReport, 'name'>,
): Promise<string> {
  const [reached] = await reachablePeers(reachedAt, { self, peers: [peer] });
  if (!reached?.http) throw new Error(`${peer.name} has no HTTP address that this machine can reach`);
  return reached.http;
}

/** Whether a host name or IP address is this machine. */
async function isHere(host: string): Promise<boolean> {
  if (isLoopback(host) || host === '0.0.0.0' || host === '::') return true;
  const own = new Set(Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address)));
  if (own.has(host)) return true;
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.some(({ address }) => isLoopback(address) || own.has(address));
}

/** The host in `host:port` or in a URL. */
function hostIn(address: string): string {
  if (address === '') return '';
  return new URL(`http://${address.replace(/^https?:\/\//, '')}`).hostname.replace(/^\[(.*)\]$/, '$1');
}
