import { effectiveSettings } from '../../../autopilot/index.ts';
import { attempt } from '../../../base/index.ts';
import type { Finding, OverviewPeer, OverviewReport, StatusReport, SurgeReport } from '../../../httpApi/index.ts';
import { observeRecords } from '../alerts/conditions.ts';
import { reportMsMax } from '../limits.ts';
import type { PeerServices } from '../operations/operation.ts';
import { withTimeLimit } from '../timeLimit.ts';
import { healthOf, loadFindings, statusFindings, surgeFinding } from './diagnosis.ts';
import { findingsMax, overviewRestFactor, overviewRestMsMax, slowFindingsMs, surgePeersMax } from './limits.ts';
import { peersNamed, readFromPeer } from './otherPeers.ts';
import { cellGroupsOf, overviewPeers } from './systemPicture.ts';

/** Makes the overview of the system. All clients share it, and the longer it takes to make, the longer it is kept. */
export class Overview {
  readonly #peer: PeerServices;
  #last: Promise<OverviewReport> | undefined;
  #keptUntilMs = 0;
  /** The shortest recent time for a report. One pause of the process must not freeze the overview. */
  #costMs = 0;
  /** Findings that need the records or other peers. No report waits for them, because those may be unreachable. */
  #slowFindings: readonly Finding[] = [];
  #slowReadMs = Number.NEGATIVE_INFINITY;

  constructor(peer: PeerServices) {
    this.#peer = peer;
  }

  get(): Promise<OverviewReport> {
    const beganMs = performance.now();
    if (this.#last !== undefined && beganMs < this.#keptUntilMs) return this.#last;

    this.#keptUntilMs = Number.POSITIVE_INFINITY;
    this.#last = this.#make().finally(() => {
      const nowMs = performance.now();
      this.#costMs = Math.min(nowMs - beganMs, 2 * this.#costMs + 1);
      this.#keptUntilMs = nowMs + Math.min(overviewRestMsMax, this.#costMs * overviewRestFactor);
    });

    return this.#last;
  }

  async #make(): Promise<OverviewReport> {
    const { status, root, policy, monitor } = this.#peer;
    const [report, loads = new Map()] = await Promise.all([
      status.get(),
      withTimeLimit(root.request(root.loops.loads, {}), reportMsMax),
    ]);
    const peers = overviewPeers(report, loads);
    this.#refreshSlowFindings(report, peers);

    const measured = peers.flatMap(({ id, name, load }) => (load ? [{ name, load: loads.get(id)! }] : []));
    const findings = [
      ...monitor.surgeDetector.surges.map((surge) => surgeFinding(report.self.name, surge)),
      ...this.#slowFindings,
      ...loadFindings(measured, effectiveSettings(policy.lastValues ?? {}, policy.options).settings),
      ...statusFindings(report),
    ].sort((a, b) => Number(b.severity === 'bad') - Number(a.severity === 'bad'));
    const more = findings.length - findingsMax;
    return {
      self: report.self.name,
      version: report.version,
      health: healthOf(report),
      peers,
      backups: report.backups,
      findings:
        more > 0 ? [...findings.slice(0, findingsMax), { severity: 'warn', text: `And ${more} more.` }] : findings,
      cellGroups: cellGroupsOf(report.cells),
    };
  }

  #refreshSlowFindings(report: StatusReport, peers: readonly OverviewPeer[]): void {
    const ageMs = performance.now() - this.#slowReadMs;
    if (ageMs < slowFindingsMs) return;

    // No client has watched for a while.
    if (ageMs > 2 * overviewRestMsMax) this.#slowFindings = [];
    this.#slowReadMs = performance.now();
    void Promise.all([this.#surgesOfOthers(report, peers), observeRecords(this.#peer)]).then(
      ([surges, { conditions }]) => {
        this.#slowFindings = [...surges, ...conditions.map(({ text }) => ({ severity: 'warn', text }) as const)];
      },
      () => undefined,
    );
  }

  async #surgesOfOthers(report: StatusReport, peers: readonly OverviewPeer[]): Promise<Finding[]> {
    const others = peers.filter(({ name, status }) => status === 'alive' && name !== report.self.name);
    const busiest = others.sort((a, b) => (b.load?.cpu ?? 0) - (a.load?.cpu ?? 0)).slice(0, surgePeersMax);
    const reached = peersNamed(
      report,
      busiest.map(({ name }) => name),
    );

    const found = reached.map(async (other) => {
      const body = await readFromPeer(this.#peer, other, '/surges');
      return (
        attempt(() => (JSON.parse(String(body)) as SurgeReport[]).map((surge) => surgeFinding(other.name, surge))) ?? []
      );
    });

    return (await Promise.all(found)).flat();
  }
}
