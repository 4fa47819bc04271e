import type { Container, Mount } from '../../src/apps/hosting/index.ts';
import type { StoredService } from '../../src/apps/hosting/service/index.ts';
import { web } from './appCluster.ts';

const image = { digest: `sha256:${'a'.repeat(64)}`, architecture: 'amd64', bytes: 1, ports: [80], volumes: [] };

/** Returns a service as a Compose file gives it, with a pinned image. */
export function containerService(
  name: string,
  volumes: readonly string[] = [],
  more: Partial<Container> = {},
): StoredService {
  const mounts = volumes.map((one): Mount => ({ kind: 'volume', name: one, target: `/${one}`, isReadOnly: false }));
  const container: Container = { source: { kind: 'registry', reference: name }, image, mounts, ...more };

  return { ...web, name, path: name === 'web' ? '/' : '', instances: { min: 1, max: 1 }, container };
}
