import type { Endpoint, EndpointInstance } from '../../../hosting/index.ts';

export interface PortOfService {
  /** The port in a container; missing: the one port of the service. */
  readonly port?: number | undefined;
  /** With it the client is a `DatagramStream`. */
  readonly protocol?: 'udp' | undefined;
  /** The service or the instance whose address the server sees. */
  readonly caller?: string | undefined;
}

export interface InstanceChoice extends PortOfService {
  /** The preferred release; missing: the one that serves. */
  readonly release?: number;
  /** The id of the only instance that may take it. */
  readonly instance?: string | undefined;
  /** The port is in the file, so a ready instance may have opened it since its last report. */
  readonly isDeclared?: boolean;
  /** The instances on this peer have got their share from the kernel. */
  readonly prefersOtherPeers?: boolean;
}

/** Returns the instances to try, in their order. Equal ones come in random order. */
export function candidatesOf(endpoint: Endpoint, choice: InstanceChoice): readonly EndpointInstance[] {
  const orderOf = (one: EndpointInstance): number =>
    2 * rankOf(one, endpoint, choice) +
    Number(choice.prefersOtherPeers === true && one.runner === undefined) +
    Math.random();

  return endpoint.instances
    .filter((one) => accepts(one, choice))
    .map((instance) => ({ instance, order: orderOf(instance) }))
    .sort((a, b) => a.order - b.order)
    .map(({ instance }) => instance);
}

/** Returns the instances that share the connections while all accept them. */
export function bestInstancesOf(endpoint: Endpoint, choice: InstanceChoice): readonly EndpointInstance[] {
  const accepting = endpoint.instances.filter((one) => accepts(one, choice));
  const best = Math.min(...accepting.map((one) => rankOf(one, endpoint, choice)));

  return accepting.filter((one) => rankOf(one, endpoint, choice) === best);
}

function accepts(one: EndpointInstance, choice: InstanceChoice): boolean {
  const { port, instance = one.id, isDeclared } = choice;
  if (instance !== one.id || one.state === 'stopping') return false;

  return hasReported(one, choice) || (one.state === 'ready' && (port === undefined || isDeclared === true));
}

function hasReported({ ports = [], udpPorts = [] }: EndpointInstance, { port, protocol }: InstanceChoice): boolean {
  return port !== undefined && (protocol === 'udp' ? udpPorts : ports).includes(port);
}

/** As with Docker, an unhealthy container is reached too, if there is no other. */
function rankOf(one: EndpointInstance, endpoint: Endpoint, choice: InstanceChoice): number {
  const isOtherRelease = one.release !== (choice.release ?? endpoint.release);

  return 4 * Number(!hasReported(one, choice)) + 2 * Number(one.state !== 'ready') + Number(isOtherRelease);
}
