/** A grant to a process: a port of its machine, the link-local addresses, or both with all ports. */
export type LocalPort = number | 'link-local' | 'all';

/** The parts of a plan or a release that decide which local ports its processes reach. */
interface Granting {
  readonly services: readonly { readonly localPorts?: readonly LocalPort[] | undefined }[];
  readonly hasClosedPorts?: true | undefined;
}

/**
 * Returns the grants of some services; by default of all, which a build has. A release from before
 * the ports were closed may use any of them.
 */
export function localPortsOf(release: Granting, services = release.services): readonly LocalPort[] {
  if (!release.hasClosedPorts) return ['all'];

  return [...new Set(services.flatMap(({ localPorts = [] }) => localPorts))];
}
