import type { PeerReport, StatusReport } from '../index.ts';

/** Sends a GET to the HTTP interface of one peer of a system. Rejects if that peer cannot be reached. */
export type PeerFetch = (
  peer: PeerReport,
  path: string,
  request: {
    readonly signal: AbortSignal;
    readonly headers?: Record<string, string>;
    readonly method?: 'GET' | 'POST';
    readonly body?: Uint8Array<ArrayBuffer>;
  },
) => Promise<Response>;

/** Returns the peer with a name. A dead peer or one that left may share its name with the peer that replaced it. */
export function runningPeer({ peers }: Pick<StatusReport, 'peers'>, name: string): PeerReport | undefined {
  return peers.find((peer) => peer.name === name && peer.status !== 'dead' && peer.status !== 'left');
}
