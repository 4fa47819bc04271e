import { assert, wildcardOf } from '../../foundation/base/index.ts';
import type { Condition, FaultTolerance, Finding, HealthReport, StatusReport } from '../../management/httpApi/index.ts';
import { toleranceOf } from './faultTolerance.ts';
import type { Observation, StoredSources } from './observation.ts';
import { liveServices } from './rows/apps.ts';
import { isExpected } from './rows/peers.ts';
import { conditionsIn, isAboutPeer, rowOf, sorted } from './table.ts';
import { counted, listed } from './words.ts';

const sourceNames: Readonly<Record<keyof StoredSources, string>> = {
  apps: 'applications and their data',
  backups: 'backups',
  repository: 'the repository',
  certificates: 'certificates',
  certificateOrders: 'the orders of certificates',
  tokens: 'tokens',
  dns: 'DNS',
  streams: 'video streams',
  components: 'components',
  quarantines: 'quarantines',
  workflows: 'operations',
  updates: 'updates',
  sources: 'followed branches',
};

/** Returns the health of the system. */
export function assess(observation: Observation): HealthReport {
  const missing = missingIn(observation);
  const certificates = usedCertificates(observation);
  const found = conditionsIn({ ...observation, certificates, missing }, observation);
  const conditions = sorted([...found, ...reportedByPeers(observation)]);

  const survives = toleranceOf(observation);
  const summary = summaryOf(observation.status, conditions, survives);
  assert(missing.length === 0 || summary.severity !== 'good', 'HEALTH-1: missing data is never healthy');

  return { ...summary, survives, conditions };
}

/** Whether the observation could have shown the condition with this id. If not, its alert stays (HEALTH-2). */
export function isObserved(id: string, observation: Observation): boolean {
  const { status, peers } = observation;
  const row = rowOf({ id });
  if (status.cells.length === 0) return false;
  if (row === undefined || row.source === 'missing') return true;
  if (row.source !== 'machine' && row.source !== 'peers') return observation[row.source] !== undefined;

  // The peer that has reported it may be among those that are missing.
  if (!isAboutPeer(row)) return observation.apps !== undefined;

  const name = id.slice(id.indexOf('/') + 1);
  const needsPeer = status.peers.some((peer) => peer.name === name && isExpected(peer));
  return !needsPeer || peers.some((peer) => peer.name === name && peer.load !== undefined);
}

function missingIn(observation: Observation): readonly string[] {
  const stored = Object.entries(sourceNames).flatMap(([source, name]) =>
    observation[source as keyof StoredSources] === undefined ? name : [],
  );

  return observation.status.cells.length === 0 ? ['cells', ...stored] : stored;
}

/** A certificate stays after its domain is gone. That is no problem, and an ordered one is not renewed. */
function usedCertificates({ certificates, apps, streams }: Observation): Observation['certificates'] {
  const services = apps?.flatMap((app) => app.services) ?? [];
  const extras = services.flatMap(({ extraAddresses = [] }) => extraAddresses.map(({ domain }) => domain));
  const domains = new Set([...services.flatMap((service) => service.domains), ...extras]);

  // A given one may also serve video, or an inherited name.
  const mayBeServed = (domain: string): boolean =>
    apps === undefined ||
    streams?.length !== 0 ||
    domains.has(domain.replace(/^www\./, '')) ||
    apps.some(({ inheritedNames = [] }) => inheritedNames.some((name) => [name, wildcardOf(name)].includes(domain)));

  const isCovering = (domain: string): boolean => [...domains].some((one) => wildcardOf(one) === domain);

  return certificates?.filter(
    ({ domain, isGiven, problem }) =>
      problem !== undefined || domains.has(domain) || isCovering(domain) || (isGiven && mayBeServed(domain)),
  );
}

/** A machine also counts the refused requests to a service that is stopped on purpose. */
function reportedByPeers({ peers, apps }: Observation): readonly Condition[] {
  const conditions = peers.flatMap(({ report }) => report?.conditions ?? []);
  if (apps === undefined) return conditions;

  const live = new Set([...liveServices(apps)].map(({ app, name }) => `${app}.${name}`));
  return conditions.filter(({ app, subject }) => app === undefined || live.has(subject));
}

function summaryOf(status: StatusReport, conditions: readonly Condition[], survives: FaultTolerance): Finding {
  const [worst] = conditions;
  if (worst?.severity === 'critical') return { severity: 'bad', text: worst.cause };
  if (status.cells.length === 0) return { severity: 'warn', text: 'This peer is joining a system.' };

  const present = status.peers.filter((peer) => peer.status === 'alive' || peer.status === 'suspected').length;
  const system = `${counted(present, 'peer')} ${present === 1 ? 'is' : 'are'} one system, ${survivalText(survives)}.`;

  const warnings = conditions.filter(({ severity }) => severity === 'warning').length;
  if (warnings > 0) return { severity: 'warn', text: `${system} It has ${counted(warnings, 'warning')}.` };
  return { severity: survives.failures === 0 ? 'warn' : 'good', text: system };
}

function survivalText({ failures, ofSingleCopies, forwarders }: FaultTolerance): string {
  if (failures === null) return 'whose state is partly unknown';
  if (failures === 0) return 'which works but survives no failure now';

  const single = ofSingleCopies === undefined ? '' : ', except for keys with a single copy';
  const forwarding = forwarders.length === 0 ? '' : `, but perhaps not that of ${listed(forwarders)}`;
  return `which survives ${counted(failures, 'failure')} now${single}${forwarding}`;
}
