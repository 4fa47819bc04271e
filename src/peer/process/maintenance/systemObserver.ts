import { unplaceableWithout } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { PeerFetch } from '../../../management/httpApi/client/index.ts';
import { cellsAtLeaders } from '../../../management/httpApi/client/index.ts';
import { isGoneForGood, type PeerProblem, problemsOf, type SystemSnapshot } from '../../maintenance/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { HealthService } from '../health/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { CachedReport } from '../status/index.ts';
import { probeIngress } from './ingressProbe.ts';
import { responseMsMax } from './limits.ts';

/** The parts of a peer through which maintenance sees the system. */
export interface SystemAccess {
  readonly root: Root;
  readonly status: Pick<CachedReport, 'get'>;
  readonly health: Pick<HealthService, 'readStored' | 'assess' | 'machineReport'>;
  readonly apps: HostedApps;
  readonly fetch: PeerFetch;
}

type Observed = Pick<SystemSnapshot, 'apps' | 'streams' | 'workflows' | 'health'>;

/** Reads the state of applications and streams, and the conditions. */
export async function observeHealth({ health }: SystemAccess): Promise<Result<Observed, string>> {
  const stored = await health.readStored('current');
  const { apps, streams, workflows } = stored;
  if (apps === undefined || streams === undefined || workflows === undefined) return failure(unreachable);

  const report = await health.assess(stored);
  return success({ apps: apps.filter(({ isStopped }) => !isStopped), streams, workflows, health: report });
}

/** Returns the faults of this peer that its version may have caused. */
export async function ownProblems(name: string, peer: SystemAccess, system: Observed): Promise<readonly PeerProblem[]> {
  const { conditions } = peer.health.machineReport(await peer.root.state());
  const ofVisitors = conditions.filter(({ kind }) => kind === 'requests').map(({ id, cause }) => ({ id, text: cause }));

  return [...problemsOf(name, system), ...ofVisitors, ...(await probeIngress(peer.apps))];
}

/** Reads all that a drain depends on. It fails if any part is unknown. */
export async function observeSystem(peer: SystemAccess): Promise<Result<SystemSnapshot, string>> {
  const observed = await observeHealth(peer);
  if (!observed.ok) return observed;

  const status = await peer.status.get();
  const [{ cells, silent }, placed, loops, dns] = await Promise.all([
    cellsAtLeaders(status, peer.fetch, responseMsMax),
    peer.apps.placements(),
    peer.apps.loops(),
    peer.apps.readDns(),
  ]);
  if (silent.length > 0) return failure(`peer ${silent[0]} does not answer`);
  if (placed === undefined || cells.length === 0 || !dns.ok) return failure(unreachable);

  return success({
    ...observed.value,
    peerNames: status.peers.flatMap((one) => (isGoneForGood(one) ? [] : one.name)),
    cells,
    dns: dns.value,
    restraint: loops.find(({ name }) => name === 'instances')?.restraint || undefined,
    unplaceableWithout: (name) => unplaceableWithout(name, placed.apps, placed.hosts),
  });
}
