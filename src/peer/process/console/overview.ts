import { findingOf, type OverviewReport } from '../../../management/httpApi/index.ts';
import { assess, type Observation } from '../../health/index.ts';
import type { PeerServices } from '../http/index.ts';
import { findingsMax, overviewRestFactor, overviewRestMsMax } from './limits.ts';
import { overviewApps } from './overviewApps.ts';
import { cellGroupsOf, overviewPeers } from './systemPicture.ts';

/** Makes the overview of the system. All clients share it, and the longer it takes to make, the longer it is kept. */
export class Overview {
  readonly #peer: PeerServices;
  #last: Promise<OverviewReport> | undefined;
  #keptUntilMs = 0;
  /** The shortest recent time for a report. One pause of the process must not freeze the overview. */
  #costMs = 0;

  constructor(peer: PeerServices) {
    this.#peer = peer;
  }

  get(): Promise<OverviewReport> {
    if (this.#last !== undefined && performance.now() < this.#keptUntilMs) return this.#last;

    this.#keptUntilMs = Number.POSITIVE_INFINITY;
    this.#last = this.#make().finally(() => {
      this.#keptUntilMs = performance.now() + Math.min(overviewRestMsMax, this.#costMs * overviewRestFactor);
    });

    return this.#last;
  }

  async #make(): Promise<OverviewReport> {
    const { health, status } = this.#peer;
    const beganMs = performance.now();
    await status.get();

    // The wait for the store is no work of this peer.
    const waitBeganMs = performance.now();
    const stored = await health.readStored('recent');
    const waitMs = performance.now() - waitBeganMs;

    const report = overviewOf(await health.observe(stored));
    this.#costMs = Math.min(performance.now() - beganMs - waitMs, 2 * this.#costMs + 1);
    return report;
  }
}

/** Returns the time of the last backup of the store, in the folder or in the repository. */
function storeBackupMs({ status, repository }: Observation): number | undefined {
  const times = [status.backups?.savedAtMs, repository?.parts.find(({ kind }) => kind === 'store')?.savedMs];
  return times.filter((ms) => ms !== undefined).sort((a, b) => b - a)[0];
}

function overviewOf(observation: Observation): OverviewReport {
  const { status, peers, apps } = observation;
  const { severity, text, conditions } = assess(observation);

  const findings = conditions.slice(0, findingsMax).map(findingOf);
  const more = conditions.length - findingsMax;
  if (more > 0) findings.push({ severity: 'warn', text: `And ${more} more. selfman status lists them.` });

  return {
    self: status.self.name,
    version: status.version,
    health: { severity, text },
    findings,
    apps: apps && overviewApps(apps, conditions, storeBackupMs(observation)),
    peers: overviewPeers(status, peers, conditions),
    backups: status.backups,
    cellGroups: cellGroupsOf(status.cells),
  };
}
