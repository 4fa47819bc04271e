import { isWildcard } from '../../../world/real/index.ts';

/** The addresses of a peer as `host:port`. `ingress` is empty if it could not be opened. */
interface OwnAddresses {
  readonly ingress: string;
  readonly relay: string;
  readonly publicUrl: string | undefined;
}

/** Returns the origin and the STUN URL at which viewers reach a peer; both are empty without an ingress. */
export function publicAddressOf({ ingress, relay, publicUrl }: OwnAddresses): { url: string; stunUrl: string } {
  if (ingress === '') return { url: '', stunUrl: '' };
  const port = ingress.slice(ingress.lastIndexOf(':') + 1);
  const bare = hostOf(isWildcard(hostOf(ingress)) ? relay : ingress);
  const { origin, hostname } = new URL(publicUrl ?? `http://${bare.includes(':') ? `[${bare}]` : bare}:${port}`);
  return { url: origin, stunUrl: `stun:${hostname}:${port}` };
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$|%.*/g, '');
}
