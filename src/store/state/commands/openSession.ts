import type { Bytes } from '../../../foundation/base/index.ts';
import type { Command } from '../../command/index.ts';
import { sessionOpenSkewMsMax } from '../limits.ts';
import { doneBytes, refusedSession, unknownSession } from './cachedResults.ts';

export type OpenSession = Command & { readonly kind: 'openSession' };

/**
 * Whether the sender's time is close to log time. It is not for a copy that was delayed for longer than a session's
 * lifetime.
 */
export function isWithinClockSkew({ openedMs }: OpenSession, timeMs: number): boolean {
  return Math.abs(timeMs - openedMs) <= sessionOpenSkewMsMax;
}

/**
 * The answer if there is no session. If the time in `openSession` differs too much from log time, the answer is log
 * time.
 */
export function refusalOf(command: Command | undefined, timeMs: number): Bytes {
  if (command?.kind !== 'openSession') return unknownSession;
  return isWithinClockSkew(command, timeMs)
    ? refusedSession
    : doneBytes({ kind: 'integer', value: Math.floor(timeMs) });
}
