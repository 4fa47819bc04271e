import type { Context } from 'hono';
import type { Result } from '../../../foundation/base/index.ts';
import {
  changeIdBytes,
  changeIdHeader,
  mustWaitFor,
  mustWaitStatus,
  outcomeIsOpen,
} from '../../../management/httpApi/index.ts';
import { changeWaitMsMax } from '../core/limits.ts';
import { onlyForAdmins } from '../hosting/index.ts';
import { type Waiter, whenFree } from '../workflows/index.ts';
import { jsonOr, reply } from './operation.ts';

type Outcome = Result<unknown, string>;

/** Returns the value as JSON, or else a sentence that says whether anything may have changed. */
export function changeResponse(done: Outcome): Response {
  const problem = done.ok ? '' : done.error;
  if (problem.startsWith(outcomeIsOpen))
    return reply(`T${problem.slice(1)}. selfman operations and selfman apps show whether it was made.`, 504);

  const status = problem.startsWith(onlyForAdmins) ? 403 : problem.startsWith(mustWaitFor) ? mustWaitStatus : 400;
  return jsonOr('Nothing has changed', done, status);
}

/** Holds a request while another operation has the claim. */
export async function waitingResponse(context: Context, attempt: () => Promise<Outcome>): Promise<Response> {
  return changeResponse(await whenFree(attempt, waiterOf(context)));
}

/** A client that waits by itself sends `Prefer: wait=0`. */
export function waiterOf(context: Context): Waiter {
  const waitMsMax = /\bwait=0\b/.test(context.req.header('prefer') ?? '') ? 0 : changeWaitMsMax;

  return { left: context.req.raw.signal, say: async () => undefined, mayWait: (waitedMs) => waitedMs < waitMsMax };
}

/** Returns the id by which such a client keeps its turn. An invalid one counts as missing. */
export function changeIdOf(context: Context): string | undefined {
  const id = context.req.header(changeIdHeader);

  return id?.length === 2 * changeIdBytes && /^[0-9a-f]+$/.test(id) ? id : undefined;
}
