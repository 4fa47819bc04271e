import { isPresent, type PeerInfo, type View } from '../../foundation/membership/index.ts';
import type { Host, HostReport } from './instance.ts';
import { silentMsMax } from './limits.ts';

/**
 * The last reports of the peers. Reports expire, also while the store cannot be reached, so one that is missing counts
 * until its peer has had time to report again.
 */
export class PeerReports<Report extends { readonly peer: string } = HostReport> {
  #reports = new Map<string, { readonly report: Report; readonly missingFromMs?: number }>();

  /** Updates the reports from the records. */
  learn(reports: readonly Report[], nowMs: number): void {
    const found = new Map<string, { readonly report: Report; readonly missingFromMs?: number }>(
      reports.map((report) => [report.peer, { report }]),
    );
    for (const [peer, { report, missingFromMs = nowMs }] of this.#reports)
      if (!found.has(peer) && nowMs - missingFromMs < silentMsMax) found.set(peer, { report, missingFromMs });
    this.#reports = found;
  }

  get all(): readonly Report[] {
    return [...this.#reports.values()].map(({ report }) => report);
  }
}

export function isAlive({ status }: Pick<PeerInfo, 'status'>): boolean {
  return isPresent(status) && status !== 'suspected';
}

/** Returns the reports of the peers that are alive, with their failure domains. */
export function hostsIn(reports: readonly HostReport[], view: View | undefined): readonly Host[] {
  const alive = new Map(view?.peers.filter(isAlive).map((one) => [one.name, one]));
  return reports.flatMap((report) => {
    const peer = alive.get(report.peer);
    return peer === undefined ? [] : [{ ...report, zone: peer.zone, machine: peer.host }];
  });
}
