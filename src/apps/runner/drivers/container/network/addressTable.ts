import { type Endpoint, type EndpointInstance, isApartFrom } from '../../../../hosting/index.ts';
import type { ContainerTask } from '../../../workload/index.ts';
import { AddressPool, instanceRange, serviceRange } from './addresses.ts';

/** The owner of an address: a service, or one of its instances. */
export interface Destination {
  readonly endpoint: Endpoint;
  readonly instance?: EndpointInstance;
}

/** A container on this peer. It may be a command, which no endpoint lists. */
interface LocalContainer {
  readonly app: string;
  readonly id: string;
}

/** A container that looks up names. */
type Resolving = Pick<ContainerTask, 'app' | 'container'>;

/** Returns the host name of a container that has no other. */
export function hostnameOf(id: string): string {
  return id.replaceAll(/\W/g, '-');
}

/**
 * Returns the service or the instance whose address is the source of a container's connections. Servers trust a proxy by
 * the name of its service, but must tell inner replicas apart, because they call those back.
 */
export function callerOf(task: ContainerTask): string | undefined {
  if (task.kind === 'command') return undefined;

  return task.isOnce || task.path !== '' ? task.service : task.id;
}

/** The addresses of the services and containers of a system. */
export class AddressTable {
  readonly #services = new AddressPool(serviceRange);
  readonly #instances = new AddressPool(instanceRange);
  #endpoints = new Map<string, Endpoint[]>();
  /** Only those of the applications that have containers here. */
  destinations: ReadonlyMap<string, Destination> = new Map();

  follow(all: readonly Endpoint[], containers: readonly LocalContainer[]): void {
    const apps = new Set(containers.map(({ app }) => app));
    const used = all.filter(({ app }) => apps.has(app));

    // Peers resolve equal hashes alike if they number the same keys. A very large system has too many for that.
    const count = all.reduce((sum, { instances }) => sum + 1 + instances.length, 0);
    const numbered = count < this.#instances.size / 2 ? all : used;
    const instances = numbered.flatMap((one) => containersOf(one).map(({ id }) => ({ app: one.app, id })));
    this.#services.follow(new Set(numbered.map(({ app, service }) => `${app} ${service}`)));
    this.#instances.follow(new Set([...instances, ...containers].map(({ app, id }) => `${app} ${id}`)));

    this.#endpoints = new Map([...apps].map((app) => [app, []]));
    for (const endpoint of used) this.#endpoints.get(endpoint.app)!.push(endpoint);
    this.destinations = new Map(used.flatMap((endpoint) => this.#destinationsOf(endpoint)));
  }

  endpointsOf(app: string): readonly Endpoint[] {
    return this.#endpoints.get(app) ?? [];
  }

  /** Undefined if the application has no such service, or no container here. */
  addressOfService(app: string, service: string | undefined): string | undefined {
    const isKnown = this.endpointsOf(app).some((one) => one.service === service);

    return isKnown ? this.#services.of(`${app} ${service}`) : undefined;
  }

  /** The same for `callerOf` a container on any peer. */
  addressOfCaller(app: string, caller: string | undefined): string | undefined {
    const isInstance = this.endpointsOf(app).some((one) => containersOf(one).some(({ id }) => id === caller));

    return isInstance ? this.addressOfInstance(app, caller!) : this.addressOfService(app, caller);
  }

  addressOfInstance(app: string, id: string): string {
    return this.#instances.of(`${app} ${id}`);
  }

  /** Returns addresses by the names of services. Programs listen on the name of their own, so that has the address `own`. */
  serviceNamesFor(task: Resolving, ownService: string | undefined, own: string): ReadonlyMap<string, string> {
    const { app } = task;
    const pairs = this.#endpointsNear(task).flatMap(({ service, names }) => {
      const address = service === ownService ? own : this.#services.of(`${app} ${service}`);

      return [...names, `${app}-${service}-1`].map((name) => [name, address] as const);
    });

    return new Map(pairs);
  }

  /** Returns addresses by the host names of containers. */
  instanceNamesFor(task: Resolving): ReadonlyMap<string, string> {
    const instances = this.#endpointsNear(task).flatMap(containersOf);

    return new Map(instances.map(({ id }) => [hostnameOf(id), this.addressOfInstance(task.app, id)]));
  }

  #endpointsNear({ app, container }: Resolving): readonly Endpoint[] {
    return this.endpointsOf(app).filter(({ service }) => !isApartFrom(container, service));
  }

  #destinationsOf(endpoint: Endpoint): readonly (readonly [string, Destination])[] {
    const { app, service } = endpoint;
    const ofInstances = containersOf(endpoint).map(
      (instance) => [this.addressOfInstance(app, instance.id), { endpoint, instance }] as const,
    );

    return [[this.#services.of(`${app} ${service}`), { endpoint }], ...ofInstances];
  }
}

function containersOf({ kind, instances }: Endpoint): readonly EndpointInstance[] {
  return kind === 'container' ? instances : [];
}
