/** POINT-2: who can write while the instances with data are replaced. */
import { isActiveIn, type Release } from '../app.ts';
import { isStepIn } from '../containers/startOrder.ts';
import { isHealthy } from '../instance.ts';
import { hasEnded } from '../jobs/jobStatus.ts';
import { type AppSnapshot, runsOnce } from '../placement.ts';
import {
  isDatabaseImage,
  isProxyImage,
  isPublic,
  isWorker,
  kindOf,
  publicPortsOf,
  runsCode,
  type StoredService,
} from '../service/index.ts';

type Situation = Pick<AppSnapshot, 'app' | 'placed' | 'hosts'>;

interface Change {
  readonly live: Release;
  readonly next: Release;
  /** The services that stop anyway. */
  readonly replaced: readonly string[];
  /** Those are all that could write by themselves, so each later write is one of the new release. */
  readonly isExclusive?: true | undefined;
}

/** Either the workers that must wait for the new release, or a clause about a writer that cannot be kept away. */
export interface Writers {
  readonly workers?: readonly string[];
  readonly obstacle?: string;
}

/** `server`: it acts only for others. `worker`: it acts by itself, and nothing needs it. */
type Role = 'server' | 'worker' | { readonly obstacle: string };

export function writersOf(snapshot: Situation, change: Change): Writers {
  const run = snapshot.placed.runs.find((one) => !hasEnded(one));
  if (run !== undefined) return { obstacle: `the job ${run.id} was running` };

  const roles = [change.live, change.next].flatMap((release) =>
    release.services.map((service) => ({ name: service.name, role: roleOf(snapshot, change, release, service) })),
  );

  const others = roles.filter(({ name }) => !(change.isExclusive && change.replaced.includes(name)));
  const [obstacle] = others.flatMap(({ role }) => (typeof role === 'object' ? role : []));
  return obstacle ?? { workers: [...new Set(roles.filter(({ role }) => role === 'worker').map(({ name }) => name))] };
}

function roleOf(snapshot: Situation, change: Change, release: Release, service: StoredService): Role {
  const { app } = snapshot;
  const { name, container } = service;
  const isReplaced = change.replaced.includes(name);
  const isReachable = isPublic(service) || publicPortsOf(service).length > 0;

  if (!runsCode(service))
    return publicPortsOf(service).length > 0 ? { obstacle: `${name} has a published port` } : 'server';
  if (!isActiveIn(app, service) || isStepIn(release, service) || isProxy(service)) return 'server';
  if (isReachable) return isReplaced ? 'server' : { obstacle: `${name} kept serving its clients` };
  if (!runsOnce(app, release, service) && !change.isExclusive) return { obstacle: `${name} kept running` };
  if (container === undefined) return isWorker(service, release.services) ? 'worker' : 'server';

  return isDatabaseImage(container.source) ? 'server' : roleOfContainer(snapshot, change, service);
}

/** A Compose file need not say who uses a container, so the ports of its old instance decide. */
function roleOfContainer({ app, hosts }: Situation, { next }: Change, { name, keeper }: StoredService): Role {
  const old = hosts
    .flatMap(({ instances }) => instances)
    .find((one) => one.app === app.name && one.service === name && isHealthy(one));
  const isListening = Boolean(old?.ports?.length || old?.udpPorts?.length);
  const isAwaited = next.services.some(({ container }) => container?.waitsFor?.some((one) => one.service === name));
  if (isListening && isAwaited) return 'server';

  // A proxy may reach it through a socket in their volume.
  const sharesWithProxy = keeper !== undefined && next.services.some((one) => one.keeper === keeper && isProxy(one));
  const isUnneeded = old !== undefined && !isListening && !isAwaited && !sharesWithProxy;
  return isUnneeded ? 'worker' : { obstacle: `${name} may have worked by itself` };
}

/** It only passes requests on, so its clients are held together with those of the others. */
function isProxy(service: StoredService): boolean {
  return kindOf(service) === 'container' && isProxyImage(service.container!.source);
}
