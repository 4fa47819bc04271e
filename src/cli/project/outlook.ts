import { textOfAddress } from '../../apps/hosting/index.ts';
import { kindOf, nameOfPort, publicPortsOf, routeOf, type StoredService } from '../../apps/hosting/service/index.ts';

/** The effect of the loss of its machine on a service. */
export const lossTexts = {
  database: 'a standby takes over, and no commit is lost',
  store: 'the other servers keep serving, and no write is lost',
  volume: 'the service restarts on another server, and no flushed write to a volume is lost',
  replicas: 'the other instances keep serving',
  restart: 'the service restarts on another server',
} as const;

export interface Outlook {
  /** Such as `shop.example.org/api`, `/api` under each name of the application, or `:53/udp`. None: it is private. */
  readonly reachableAt: readonly string[];
  readonly onLoss: keyof typeof lossTexts;
}

/** It assumes three peers that can mount volumes. `deploy` says what the real ones lack. */
export function outlookOf(service: StoredService): Outlook {
  const { path, domains = [] } = routeOf(service) ?? {};
  const addresses =
    path === undefined ? [] : domains.length === 0 ? [path] : domains.map((domain) => textOfAddress({ domain, path }));
  const extras = service.extraAddresses?.map(textOfAddress) ?? [];
  const ports = publicPortsOf(service).map((port) => `:${nameOfPort(port)}`);

  return { reachableAt: [...addresses, ...extras, ...ports], onLoss: lossOf(service) };
}

function lossOf(service: StoredService): Outlook['onLoss'] {
  const { mayBeDatabase, replacement, container, keep, instances } = service;
  const engine = replacement?.engine ?? kindOf(service);
  if (engine === 'postgres' || mayBeDatabase) return 'database';
  if (engine === 'redis') return 'store';
  if (keep !== undefined || container?.mounts.some(({ kind }) => kind === 'volume')) return 'volume';

  return instances.min > 1 ? 'replicas' : 'restart';
}
