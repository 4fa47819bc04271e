import { bytesOfKey } from '../../../foundation/base/index.ts';
import { type PeerInfo, processOf } from '../../../foundation/membership/index.ts';
import type { PeerReport, StatusReport } from '../../../management/httpApi/index.ts';
import type { PeerState } from '../../index.ts';
import { absentShownMs } from '../core/limits.ts';

type Seen = Pick<PeerState, 'view' | 'cells' | 'replicas' | 'versions' | 'absences' | 'withoutData'>;

/** All known peers, sorted by position on the ring, including the hidden ones. */
export function peerReports(state: Seen, nowMs: number): PeerReport[] {
  const peers = state.view?.peers ?? [];
  const holders = new Set(
    [...state.cells, ...state.replicas].flatMap(({ members, learners }) =>
      [...members, ...learners].map(({ id }) => id),
    ),
  );
  const absentSinceMs = (id: string): number => state.absences.sinceMs(id) ?? Number.POSITIVE_INFINITY;
  const latestMs = new Map<string, number>();
  for (const { id, name } of peers) latestMs.set(name, Math.max(latestMs.get(name) ?? 0, absentSinceMs(id)));

  return peers.map((peer) => {
    const { id, name, address, redis, http, zone, host, status } = peer;
    const absentMs = nowMs - absentSinceMs(id);
    const isWithoutData = state.withoutData.has(peer);
    return {
      id,
      name,
      program: processOf(id),
      address,
      redis,
      http,
      zone,
      host,
      status,
      seat: Buffer.from(bytesOfKey(peer.seat)).toString('hex'),
      version: versionOf(state, peer),
      isReplaced: absentSinceMs(id) < latestMs.get(name)!,
      isWithoutData,
      isHidden: absentMs >= (isWithoutData ? 0 : absentShownMs) && !holders.has(id),
    };
  });
}

/** A peer that has announced nothing counts as version 0.1.0, which announces nothing. A later system has no such peer. */
function versionOf({ versions }: Seen, peer: PeerInfo): string {
  const { program, level } = versions.of(peer);
  const isAway = peer.status === 'dead' || peer.status === 'left';
  return level === 0 && isAway && versions.level > 0 ? '' : program;
}

/** The report without hidden peers, for people and monitoring. */
export function withoutHidden(report: StatusReport): StatusReport {
  const peers = report.peers.filter(({ isHidden }) => !isHidden);
  return { ...report, peers, hiddenPeers: report.peers.length - peers.length };
}
