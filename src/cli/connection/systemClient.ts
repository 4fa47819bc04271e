import { must } from '../../foundation/base/index.ts';
import { httpAddressOf, type PeerFetch, runningPeer } from '../../management/httpApi/client/index.ts';
import { atParameter, hasStreams, type StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, lastAnswering, type PeerFlags } from './httpClient.ts';
import { fetchPeer } from './peerLogin.ts';

/** For commands that need several peers. It reaches them through the one peer that has sent the last status. */
export class SystemClient {
  readonly #flags: PeerFlags;
  #fetch: PeerFetch | undefined;

  constructor(flags: PeerFlags) {
    this.#flags = flags;
  }

  readonly status = async (): Promise<StatusReport> => {
    const report = await fetchJson<StatusReport>('/status', this.#flags);
    this.#fetch = fetchThrough(report, this.#flags);
    return report;
  };

  readonly fetch: PeerFetch = (...request) => must(this.#fetch, 'peers are known from a status')(...request);
}

/** Returns a function that reaches all peers through the one that has just sent this status. */
export function fetchThrough(report: StatusReport, flags: PeerFlags): PeerFetch {
  const entry = must(lastAnswering(), 'a peer has sent the status');
  const canForward = hasStreams(runningPeer(report, report.self.name)?.version);

  return async (peer, path, request) => {
    const url = new URL(entry + path);
    if (canForward && hasStreams(peer.version)) {
      url.searchParams.set(atParameter, peer.name);
      return fetchPeer(url.href, request);
    }

    // A tunnel or a mapped port reaches the peer that sent the report. A load balancer reaches any peer.
    const isTunnelled = peer.name === report.self.name && url.host !== peer.http;
    const response = isTunnelled ? await fetchPeer(url.href, request).catch(() => undefined) : undefined;
    if (response?.ok) return response;
    return fetchPeer(`http://${await httpAddressOf(peer, flags.http, report.self)}${path}`, request);
  };
}
