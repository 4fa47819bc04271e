import { formatAddress, isWildcard, splitAddress } from '../../../foundation/base/index.ts';

/** The addresses of a peer as `host:port`. `ingress` is empty if it could not be opened. */
interface OwnAddresses {
  readonly ingress: string;
  readonly relay: string;
  readonly publicUrl: string | undefined;
}

/** Returns the origin and the STUN URL at which viewers reach a peer; both are empty without an ingress. */
export function publicAddressOf({ ingress, relay, publicUrl }: OwnAddresses): { url: string; stunUrl: string } {
  if (ingress === '') return { url: '', stunUrl: '' };
  const { port } = splitAddress(ingress);
  const host = hostOf(isWildcard(hostOf(ingress)) ? relay : ingress);
  const { origin, hostname } = new URL(publicUrl ?? `http://${formatAddress({ host, port })}`);
  return { url: origin, stunUrl: `stun:${hostname}:${port}` };
}

/** Returns the host without the zone of an IPv6 address, which a URL cannot have. */
function hostOf(address: string): string {
  return splitAddress(address).host.replace(/%.*/, '');
}
