import { type Integer, parseInteger } from '../../../store/command/index.ts';
import type { Request } from '../protocol/request.ts';

/** The largest time in milliseconds, in both directions. Later times mean never. */
const timeMsMax = 2 ** 52;
/** Redis cannot represent larger times. */
const secondsMax = 9_223_372_036_854_775n;
const relativeMsMax = 9_223_370_000_000_000_000n;

/** An argument as a 64-bit integer, or undefined. */
export function integerAt(request: Request, index: number): Integer | undefined {
  return parseInteger(request.view(index));
}

/** An argument as a number. Integers beyond the safe range are rounded. */
export function numberAt(request: Request, index: number): number | undefined {
  const value = integerAt(request, index);
  return value === undefined ? undefined : Number(value);
}

export interface TimeUnit {
  readonly unitMs: 1 | 1000;
  /** Unix time, not relative to now. */
  readonly isAbsolute: boolean;
}

/** A time argument in milliseconds, or 'invalid' if Redis could not represent it. */
export function timeAt(request: Request, index: number, unit: TimeUnit): number | undefined | 'invalid' {
  const value = integerAt(request, index);
  if (value === undefined) return undefined;
  if (unit.unitMs === 1000 && (value > secondsMax || value < -secondsMax)) return 'invalid';
  if (!unit.isAbsolute && value > relativeMsMax / BigInt(unit.unitMs)) return 'invalid';
  return Math.max(-timeMsMax, Math.min(timeMsMax, Number(value) * unit.unitMs));
}
