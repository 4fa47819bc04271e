import { stripeCount } from '../stream/index.ts';
import { idDigits } from './ticket.ts';

const ringSize = 16 ** idDigits;
const validId = new RegExp(`^[0-9a-f]{${idDigits}}$`);

export function isId(text: string): boolean {
  return validId.test(text);
}

/** The keys are evenly spaced, so that a large site has a different owner for each stripe. */
export function keyOfStripe(stripe: number): string {
  return (((stripe + 0.5) * ringSize) / stripeCount).toString(16).padStart(idDigits, '0');
}

/** The distance of two positions, in the shorter direction. */
export function distance(a: string, b: string): number {
  const difference = Math.abs(Number.parseInt(a, 16) - Number.parseInt(b, 16));
  return Math.min(difference, ringSize - difference);
}
