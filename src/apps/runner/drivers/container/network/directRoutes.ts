import type { Endpoint, EndpointInstance } from '../../../../hosting/index.ts';
import { bestInstancesOf } from '../../../links/index.ts';
import type { AddressTable } from './addressTable.ts';

export type Protocol = 'tcp' | 'udp';

/** The ports at which a container on this peer takes new connections. */
export type OpenPorts = Readonly<Record<Protocol, readonly number[]>>;

/** A container that makes connections. A command has no service. */
export interface Caller {
  readonly app: string;
  readonly service: string | undefined;
  readonly release: number;
}

/** Some ports of the address of a service, for which the kernel chooses a container. */
export interface DirectRoute {
  readonly address: string;
  readonly protocol: Protocol;
  readonly ports: readonly number[] | 'all';
  /** One address for each equal share. That of the service itself leaves a share to the runner, for another peer. */
  readonly targets: readonly string[];
}

const protocols = ['tcp', 'udp'] as const;

/** Returns the routes from a container to those on its peer. `open`: their ports, by their addresses. */
export function directRoutesOf(
  caller: Caller,
  addresses: AddressTable,
  open: ReadonlyMap<string, OpenPorts | undefined>,
): readonly DirectRoute[] {
  const endpoints = addresses.endpointsOf(caller.app);
  const siblings = endpoints.find(({ service }) => service === caller.service)?.instances ?? [];
  const callerPeers = new Set(siblings.filter(({ state }) => state === 'ready').map(({ runner }) => runner?.peer));
  const addressOf = ({ id }: EndpointInstance): string => addresses.addressOfInstance(caller.app, id);

  function targetsOf(endpoint: Endpoint, protocol: Protocol, port: number): readonly string[] {
    const isOpen = (one: EndpointInstance): boolean =>
      one.runner !== undefined || open.get(addressOf(one))?.[protocol].includes(port) === true;

    const target = { port, protocol: protocol === 'udp' ? protocol : undefined, release: caller.release };
    const best = bestInstancesOf({ ...endpoint, instances: endpoint.instances.filter(isOpen) }, target);
    const here = best.filter(({ runner }) => runner === undefined).map(addressOf);
    if (here.length === 0) return [];

    // An instance beside another caller gets its load from that one.
    const far = best.filter(({ runner }) => runner !== undefined && !callerPeers.has(runner.peer));
    return [...here.sort(), ...far.map(() => addresses.addressOfService(caller.app, endpoint.service)!)];
  }

  function routesTo(endpoint: Endpoint, protocol: Protocol): readonly DirectRoute[] {
    const address = addresses.addressOfService(caller.app, endpoint.service)!;

    // Without a choice, a port need not be reported first.
    const [only, other] = endpoint.instances;
    const isOnlyHere = only?.state === 'ready' && other === undefined && only.runner === undefined;
    if (isOnlyHere && open.get(addressOf(only)) !== undefined)
      return [{ address, protocol, ports: 'all', targets: [addressOf(only)] }];

    const routes = new Map<string, DirectRoute & { readonly ports: number[] }>();
    for (const port of localPortsOf(endpoint, protocol)) {
      const targets = targetsOf(endpoint, protocol, port);
      if (targets.length === 0) continue;

      const route = routes.get(targets.join()) ?? { address, protocol, ports: [] as number[], targets };
      route.ports.push(port);
      routes.set(targets.join(), route);
    }

    return [...routes.values()];
  }

  const containers = endpoints.filter(({ kind }) => kind === 'container');
  return containers.flatMap((endpoint) => protocols.flatMap((protocol) => routesTo(endpoint, protocol)));
}

function localPortsOf({ instances }: Endpoint, protocol: Protocol): ReadonlySet<number> {
  const local = instances.filter(({ runner }) => runner === undefined);

  return new Set(local.flatMap(({ ports = [], udpPorts = [] }) => (protocol === 'tcp' ? ports : udpPorts)));
}
