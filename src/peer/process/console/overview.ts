import { type Finding, findingOf, type OverviewReport } from '../../../management/httpApi/index.ts';
import { assess, headlineOf, type Observation, type Problem, problemsOf } from '../../health/index.ts';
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

function findingOfProblem({ condition, consequences }: Problem): Finding {
  const own = findingOf(condition);
  if (consequences.length === 0) return own;

  const findings = consequences.map(findingOf);
  const isBad = findings.some(({ severity }) => severity === 'bad');
  return { ...own, severity: isBad ? 'bad' : own.severity, consequences: shortened(findings) };
}

function shortened(findings: readonly Finding[]): readonly Finding[] {
  const more = findings.length - findingsMax;
  if (more <= 0) return findings;

  return [
    ...findings.slice(0, findingsMax),
    { severity: 'warn', text: `And ${more} more. selfman status lists them.` },
  ];
}

export function overviewOf(observation: Observation): OverviewReport {
  const { status, peers, apps } = observation;
  const health = assess(observation);
  const { conditions } = health;
  const problems = problemsOf(conditions, observation);

  return {
    self: status.self.name,
    version: status.version,
    health: headlineOf(health, problems, observation),
    findings: shortened(problems.map(findingOfProblem)),
    apps: apps && overviewApps(apps, conditions, storeBackupMs(observation)),
    peers: overviewPeers(status, peers, conditions),
    backups: status.backups,
    cellGroups: cellGroupsOf(status.cells),
  };
}
