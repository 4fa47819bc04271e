import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Stream } from '../../../apps/hosting/index.ts';
import type { Grant } from '../../swarm/index.ts';

/** The secret key is not sealed. */
type LinkKeys = Pick<Stream, 'id' | 'secretKey' | 'linkSeries'>;

/** Returns the token of a link to a private stream: its expiry and a signature. */
export function linkToken({ id, secretKey, linkSeries }: LinkKeys, expiresAtMs: number): string {
  const signature = createHmac('sha256', secretKey).update(`link ${id} ${linkSeries} ${expiresAtMs}`).digest('hex');
  return `${expiresAtMs.toString(36)}-${signature.slice(0, 32)}`;
}

/** Returns undefined unless the token was issued in the stream's present series. It may have expired. */
export function grantOf(keys: LinkKeys, token: string): Grant | undefined {
  const [, expiry] = /^([1-9a-z][0-9a-z]{0,9})-[0-9a-f]{32}$/.exec(token) ?? [];
  if (expiry === undefined || keys.linkSeries === undefined) return undefined;

  const expiresAtMs = Number.parseInt(expiry, 36);
  const isSigned = timingSafeEqual(Buffer.from(token), Buffer.from(linkToken(keys, expiresAtMs)));
  return isSigned ? { series: keys.linkSeries, expiresAtMs } : undefined;
}
