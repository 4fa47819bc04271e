import type { AppPlan } from '../app.ts';
import type { Container, StoredService } from '../service/index.ts';
import { buildSecretsOf } from './buildSecrets.ts';

/** The support of a machine for containers. */
export interface ContainerSupport {
  readonly isRoot: boolean;
  /** As images name it, such as `amd64`. */
  readonly architecture: string;
  /** The Debian packages that it lacks, among all that a container can need. */
  readonly missing: readonly string[];
  /** Its self-test could not unpack an image, or run a container. */
  readonly hasFailed?: true;
}

/** The TCP or UDP ports of a service below `levelFor.serviceSettings`. */
const earlierPortsMax = 100;

const packagesToRun = ['runc', 'umoci', 'slirp4netns', 'bubblewrap', 'iproute2', 'util-linux'];

/** Returns why a machine cannot run a container, as a sentence without its subject; undefined if it can. */
export function obstacleTo(
  { image, hasInit }: Pick<Container, 'image' | 'hasInit'>,
  support: ContainerSupport | undefined,
  morePackages: readonly string[] = [],
): string | undefined {
  if (support === undefined) return 'has not reported yet';
  if (!support.isRoot) return 'does not run as root, which containers need';

  const needed = [...packagesToRun, ...morePackages, ...(hasInit ? ['catatonit'] : [])];
  const missing = needed.filter((name) => support.missing.includes(name));
  if (missing.length > 0) return `needs: apt install ${missing.join(' ')}`;

  if (support.hasFailed) return 'has failed its self-test: see selfman machine check';

  const isForeign = image !== undefined && image.architecture !== support.architecture;
  return isForeign ? `has the architecture ${support.architecture}, and the image ${image.architecture}` : undefined;
}

export function canRunOn(
  service: StoredService | undefined,
  host: { readonly containers?: ContainerSupport; readonly cannotJail?: boolean | undefined },
): boolean {
  if (service?.container !== undefined) return obstacleTo(service.container, host.containers) === undefined;

  return !host.cannotJail || service?.kind !== 'program' || service.isolation === 'none';
}

/** Whether a plan has a field that peers below `levelFor.containers` would ignore. */
export function needsContainerLevel({ services, jobs }: AppPlan): boolean {
  const hasReferences = [...services, ...jobs].some(({ references }) => references !== undefined);
  return (
    hasReferences ||
    services.some(({ container, protocol, publicPorts, keepList }) => container ?? protocol ?? publicPorts ?? keepList)
  );
}

/** The same for `levelFor.containerNetworks`. */
export function needsNetworkLevel({ services }: AppPlan): boolean {
  return services.some(({ container }) => container?.udpPorts ?? container?.isInternal ?? container?.tlsPort);
}

/** Names a setting of a plan that peers below `levelFor.serviceSettings` would ignore or refuse. */
export function gatedSettingIn(plan: AppPlan): string | undefined {
  const { services, remembered } = plan;
  if (services.some(({ isUncompressed }) => isUncompressed)) return 'compress';

  const hasOwnTarget = remembered?.domains?.some(({ path, hasOwnPort }) => path ?? hasOwnPort);
  if (hasOwnTarget || services.some(({ extraAddresses }) => extraAddresses))
    return 'a domain with its own path or port';

  const hasDns = services.some(({ container: one }) => one?.nameServers ?? one?.searchDomains ?? one?.resolverOptions);
  if (hasDns) return 'dns';

  const listsSecrets = services.some(({ container }) => container?.source.kind === 'build' && container.source.secrets);
  if (listsSecrets || buildSecretsOf(plan).length > 0) return 'a build with secrets';

  const counts = services.flatMap(({ publicPorts, container }) => [publicPorts?.length, container?.udpPorts?.length]);
  if (counts.some((count = 0) => count > earlierPortsMax)) return `a service with more than ${earlierPortsMax} ports`;

  return undefined;
}
