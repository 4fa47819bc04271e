import type { Locality } from '../store/cell/index.ts';
import { seededRandom } from './seededDraw.ts';

/**
 * Draws the zone and host of each peer. The draws come from a generator of their own, so they change no other draw of
 * the seed. Undefined if all peers of this seed share one locality.
 */
export function localitiesOf(seed: number, probability: number): ((peer: number) => Locality) | undefined {
  const random = seededRandom(seed, 0xc2b2ae35);
  if (!random.chance(probability)) return undefined;

  const zones = random.between(1, 4);
  const hosts = random.between(1, 3);
  const drawn: Locality[] = [];
  return (peer) => {
    while (drawn.length <= peer) {
      drawn.push({ zone: `z${random.between(1, zones)}`, host: `h${random.between(1, hosts)}` });
    }
    return drawn[peer]!;
  };
}
