import type { Context } from 'hono';
import type { Result } from '../../../foundation/base/index.ts';
import { mustWaitFor, mustWaitStatus, outcomeIsOpen } from '../../../management/httpApi/index.ts';
import { changeWaitMsMax } from '../core/limits.ts';
import { onlyForAdmins } from '../hosting/index.ts';
import { jsonOr, reply } from '../http/index.ts';
import { whenFree } from '../workflows/index.ts';

type Outcome = Result<unknown, string>;

/** Returns the value as JSON, or else a sentence that says whether anything may have changed. */
export function changeResponse(done: Outcome): Response {
  const problem = done.ok ? '' : done.error;
  if (problem.startsWith(outcomeIsOpen))
    return reply(`T${problem.slice(1)}. selfman operations and selfman apps show whether it was made.`, 504);

  const status = problem.startsWith(onlyForAdmins) ? 403 : problem.startsWith(mustWaitFor) ? mustWaitStatus : 400;
  return jsonOr('Nothing has changed', done, status);
}

/** Holds a request while another operation has the claim. A client that waits by itself sends `Prefer: wait=0`. */
export async function waitingResponse(context: Context, attempt: () => Promise<Outcome>): Promise<Response> {
  const waitMsMax = /\bwait=0\b/.test(context.req.header('prefer') ?? '') ? 0 : changeWaitMsMax;
  const mayWait = (waitedMs: number): boolean => waitedMs < waitMsMax;

  return changeResponse(await whenFree(attempt, { left: context.req.raw.signal, say: async () => undefined, mayWait }));
}
