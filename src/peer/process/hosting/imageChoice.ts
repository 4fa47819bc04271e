/** The architecture for which a deployment pulls an image, and the stored image that may save it the pull. */
import { isDeepStrictEqual } from 'node:util';
import type { App, Container } from '../../../apps/hosting/index.ts';
import type { ImageJob } from '../../../apps/runner/index.ts';

/**
 * Returns the architectures of the peers, the best first: `current`, which the service has now and its data may need,
 * and then the most common. Between equals `own` wins.
 */
export function architecturesInOrder(
  ofPeers: readonly string[],
  current: string | undefined,
  own: string,
): readonly string[] {
  const countOf = (name: string): number => ofPeers.filter((one) => one === name).length;
  const rankOf = (name: string): number => (name === current ? ofPeers.length + 1 : countOf(name));

  return [...new Set(ofPeers)].sort((a, b) => rankOf(b) - rankOf(a) || Number(b === own) - Number(a === own));
}

/** Returns the last image that one of `apps` has for the same reference. `architecture`: missing if any will do. */
export function knownImageOf(
  { source, platform }: Container,
  architecture: string | undefined,
  apps: readonly Pick<App, 'releases'>[],
): ImageJob['known'] {
  const services = apps.flatMap(({ releases }) => releases).flatMap((release) => release.services);
  const fits = ({ image, ...other }: Container): boolean =>
    isDeepStrictEqual(other.source, source) &&
    other.platform === platform &&
    (architecture === undefined || image?.architecture === architecture);
  const image = services.findLast(({ container }) => container && fits(container))?.container?.image;

  return image?.origin === undefined ? undefined : { digest: image.digest, origin: image.origin };
}
