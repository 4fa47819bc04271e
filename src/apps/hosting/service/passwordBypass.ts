/** The ports at which clients reach the pages of a service without the ingress, and so without its password. */
import type { PublicPort } from './container.ts';
import { httpPortAmong, isHttpsPort } from './knownPorts.ts';
import type { StoredService } from './storedService.ts';

/** A TCP port counts unless it is known for another protocol, such as SSH. UDP carries pages only as HTTP/3. */
export function mayServePages(
  { published, target = published, protocol }: PublicPort,
  service: StoredService,
): boolean {
  if (target === service.container?.port || isHttpsPort(target)) return true;

  return protocol !== 'udp' && httpPortAmong([target]) !== undefined;
}

/** Returns a service with these ports closed. */
export function withoutBypass(service: StoredService): StoredService {
  const { publicPorts, container } = service;
  const udpPorts = container?.udpPorts?.map(({ target, published }) =>
    published === undefined || mayServePages({ published, target, protocol: 'udp' }, service)
      ? { target }
      : { target, published },
  );

  return {
    ...service,
    ...(publicPorts && { publicPorts: publicPorts.filter((port) => !mayServePages(port, service)) }),
    ...(container && { container: { ...container, tlsPort: undefined, udpPorts } }),
  };
}
