import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Point } from './geohash.ts';

/** Redis writes 17 digits after the point, without trailing zeros. */
export function sayPoint(reply: ReplyWriter, { longitude, latitude }: Point): void {
  reply.array(2);
  for (const degrees of [longitude, latitude]) reply.double(degrees.toFixed(17).replace(/\.?0+$/, ''));
}

/** A distance is a string in RESP3 too. */
export function sayDistance(reply: ReplyWriter, distance: number): void {
  reply.bulkKey(distance.toFixed(4));
}
