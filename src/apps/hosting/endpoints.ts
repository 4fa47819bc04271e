import { type App, baseOf, releaseOf } from './app.ts';
import { isPrivateIn } from './domains/access.ts';
import type { Host, InstanceReport } from './instance.ts';
import { isClosed, releaseOfService } from './points/guard.ts';
import { isPublic, type PublicPort, publicPortsOf, type StoredService, specOf } from './service/index.ts';

/** Where connections and datagrams to a service go. */
export interface Endpoint {
  readonly app: string;
  readonly service: string;
  /** `container` and `tcp` are reached at their instances, and the others at a local port of each peer. */
  readonly kind: 'container' | 'tcp' | 'http' | 'redis' | 'postgres';
  /** Its host names in containers. */
  readonly names: readonly string[];
  readonly publicPorts: readonly PublicPort[];
  /** The ports of a container to which the ingress sends requests, and TLS connections. */
  readonly httpPort?: number | undefined;
  readonly tlsPort?: number | undefined;
  /** The release that serves. */
  readonly release: number;
  /** As in a route. */
  readonly isMoving?: true;
  readonly isClosed?: true;
  readonly instances: readonly EndpointInstance[];
}

export interface EndpointInstance
  extends Pick<InstanceReport, 'id' | 'release' | 'state' | 'ports' | 'udpPorts' | 'speaksHttp'> {
  /** Missing if it runs on this peer. */
  readonly runner?: Pick<Host, 'peer' | 'relay'>;
}

/** Returns none for an application that speaks only HTTP and has no containers. */
export function endpointsOf(app: App, self: string, hosts: readonly Host[]): readonly Endpoint[] {
  const release = baseOf(app);
  const coming = app.rollout?.phase === 'back' ? undefined : app.rollout?.to;
  const all = [app.live, coming ?? release, release].flatMap((number) => releaseOf(app, number)?.services ?? []);
  if (all.every((service) => service.container === undefined && endpointKindOf(service) !== 'tcp')) return [];

  // The published ports of an application from before version 0.6.0 pass their connections on unread.
  const readsHttp = releaseOf(app, release)?.remembered?.followsHints;
  const isPrivate = (service: StoredService): boolean => isPrivateIn(app, releaseOf(app, release), service);

  return [...new Map(all.map((service) => [service.name, service])).values()].map((service) => ({
    app: app.name,
    service: service.name,
    kind: endpointKindOf(service),
    names: [service.name, ...(service.aliases ?? [])],
    publicPorts: app.isStopped || isPrivate(service) ? [] : publicPortsOf(service),
    ...(isPublic(service) && { httpPort: service.container?.port, tlsPort: service.container?.tlsPort }),
    release: releaseOfService(app, release, service.name),
    ...((isClosed(app) || app.isRehearsal) && { isClosed: true }),
    instances: hosts.flatMap(({ peer, relay, instances }) =>
      instances
        .filter((one) => one.app === app.name && one.service === service.name)
        .map(({ id, release, state, ports, udpPorts, speaksHttp }) => ({
          id,
          release,
          state,
          ports,
          udpPorts,
          speaksHttp: readsHttp && speaksHttp,
          ...(peer !== self && { runner: { peer, relay } }),
        })),
    ),
  }));
}

function endpointKindOf(service: StoredService): Endpoint['kind'] {
  const spec = specOf(service);

  switch (spec.kind) {
    case 'process':
    case 'static':
      return spec.access.protocol;
    case 'container':
    case 'redis':
    case 'postgres':
      return spec.kind;
  }
}
