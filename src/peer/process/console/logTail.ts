import { success } from '../../../foundation/base/index.ts';
import { LogFollower } from '../../../management/httpApi/client/index.ts';
import type { PeerReport } from '../../../management/httpApi/index.ts';
import type { PeerServices } from '../http/index.ts';
import { polledEvents } from '../http/index.ts';
import {
  pollsPerPeerSearch,
  tailLineLengthMax,
  tailLinesMax,
  tailPeersMax,
  tailPollMs,
  tailSearchedLinesMax,
} from './limits.ts';
import { peersNamed, readFromPeer } from './otherPeers.ts';

/** Streams the log of an application from the peers that run it. `part`: a service, a job or an instance. */
export function tailLog(peer: PeerServices, app: string, part: string | undefined, grep: string | undefined): Response {
  let polls = 0;
  let hosts: readonly PeerReport[] = [];
  const peers = async (): Promise<readonly PeerReport[]> => {
    if (polls++ % pollsPerPeerSearch === 0 || hosts.length === 0) hosts = await hostsOf(peer, app, hosts);
    return hosts;
  };

  const host = { peers, bytesAt: (other: PeerReport, path: string) => readFromPeer(peer, other, path) };
  const window = { lines: tailLinesMax, sinceMs: 0, grep, searchedLines: tailSearchedLinesMax };
  const follower = new LogFollower(app, part, window, host);
  let total = 0;
  return polledEvents(async () => {
    const lines: string[] = [];
    await follower.poll((line) => lines.push(plainLine(line).slice(0, tailLineLengthMax)));
    total += lines.length;
    return success({ total, lines: lines.slice(-tailLinesMax) });
  }, tailPollMs);
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds the escape sequences of terminals
const escapeSequences = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)?|[ -/]*[0-~])/g;

/** Removes colours and other commands for a terminal. The steps of a progress bar get spaces between them. */
export function plainLine(line: string): string {
  return line
    .replace(escapeSequences, '')
    .replace(/[^\P{Cc}\t]/gu, ' ')
    .trimEnd();
}

/** A small system is followed whole, because instances that have ended leave their logs on any peer. */
async function hostsOf(peer: PeerServices, app: string, known: readonly PeerReport[]): Promise<readonly PeerReport[]> {
  const status = await peer.status.get();
  if (status.peers.length <= tailPeersMax)
    return peersNamed(
      status,
      status.peers.map(({ name }) => name),
    );

  const apps = await peer.apps.list();
  const report = apps.ok ? apps.value.find(({ name }) => name === app) : undefined;
  if (report === undefined) return known;

  const names = new Set([...report.instances, ...report.runs].map((one) => one.peer));
  return peersNamed(status, [...names].slice(0, tailPeersMax));
}
