import type { Row } from '../../../foundation/world/index.ts';
import type { IntendedWrite, SimpleCommand } from '../../command/index.ts';
import { noExpiry } from '../item.ts';
import { keyBytesMax, valueBytesMax } from '../limits.ts';
import { isBlind } from './writes.ts';

/**
 * The writes of commands that all just put values, whatever was there before. They are known from the commands alone,
 * so no trial is needed. Undefined if any command does something else. The values are views of the commands.
 */
export function blindWritesOf(commands: readonly SimpleCommand[]): readonly IntendedWrite[] | undefined {
  const [first] = commands;
  if (first !== undefined && commands.length === 1) return putsOf(first);

  const writes: IntendedWrite[] = [];
  for (const one of commands) {
    const puts = putsOf(one);
    if (puts === undefined) return undefined;
    for (const put of puts) writes.push(put);
  }

  return writes;
}

function putsOf(one: SimpleCommand): readonly IntendedWrite[] | undefined {
  if (one.kind === 'put') {
    return isBlind(one) && isAllowed(one) ? [putOf(one)] : undefined;
  }
  return one.kind === 'putMany' && !one.whenAllAbsent && one.entries.every(isAllowed)
    ? one.entries.map(putOf)
    : undefined;
}

/** At every feature level. */
function isAllowed({ key, value }: Row): boolean {
  return key.length <= keyBytesMax && value.length <= valueBytesMax;
}

function putOf({ key, value }: Row): IntendedWrite {
  return { key, value, expiresAtMs: noExpiry, kind: 'plain' };
}
