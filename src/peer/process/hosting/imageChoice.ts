/** The architecture for which a deployment pulls an image, and the stored image that may save it the pull. */
import { isDeepStrictEqual } from 'node:util';
import { type App, type Container, entryOf, registrySecret } from '../../../apps/hosting/index.ts';
import { type ImageJob, parseReference } from '../../../apps/runner/index.ts';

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

/** Whether an application may have images that were pulled with a login. Others must not use those. */
export function mayHavePrivateImages({ secrets, releases }: Pick<App, 'secrets' | 'releases'>): boolean {
  const hasLogins = [{ secrets }, ...releases].some((one) => entryOf(one.secrets, registrySecret) !== undefined);

  return hasLogins || releases.some(({ services }) => services.some(({ container }) => container?.image?.isPrivate));
}

/** Returns the last image that one of `apps` has for the same reference. `architecture`: missing if any will do. */
export function knownImageOf(
  { source, platform }: Container,
  architecture: string | undefined,
  apps: readonly Pick<App, 'releases'>[],
): ImageJob['known'] {
  const services = apps.flatMap(({ releases }) => releases).flatMap((release) => release.services);
  const fits = ({ image, ...other }: Container): boolean =>
    isDeepStrictEqual(completed(other.source), completed(source)) &&
    other.platform === platform &&
    (architecture === undefined || image?.architecture === architecture);
  const image = services.findLast(({ container }) => container && fits(container))?.container?.image;

  return image?.origin === undefined ? undefined : { digest: image.digest, origin: image.origin };
}

function completed(source: Container['source']): object {
  return source.kind === 'registry' ? parseReference(source.reference) : source;
}
