import { type Access, type NetworkConditions, natTypes } from '../../foundation/world/simulated/index.ts';
import { seededDraw } from '../seededDraw.ts';

/** Which peers can never communicate: none; some behind address translators; one pair in ten; two pairs in ten. */
export const ringLinks = ['all', 'translated', 'nineInTen', 'eightInTen'] as const;
export type RingLinks = (typeof ringLinks)[number];

/** A network with such links. The seed decides which pairs they are. */
export function networkOf(links: RingLinks, seed: number): Partial<NetworkConditions> {
  switch (links) {
    case 'all':
      return {};
    case 'translated':
      return { access: (host) => accessOf(seed, host) };
    case 'nineInTen':
      return { apart: (a, b) => lotOf(seed, a, b) >= 0.9 };
    case 'eightInTen':
      return { apart: (a, b) => lotOf(seed, a, b) >= 0.8 };
  }
}

function accessOf(seed: number, host: string): Access {
  const type = seededDraw(seed, `access ${host}`);
  return type < 0.6 ? 'open' : natTypes[Math.floor(seededDraw(seed, `type ${host}`) * natTypes.length)]!;
}

function lotOf(seed: number, a: string, b: string): number {
  return seededDraw(seed, a < b ? `pair ${a} ${b}` : `pair ${b} ${a}`);
}
