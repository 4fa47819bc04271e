/** Tells the audit trail how a request has ended. */
import type { Context, Next } from 'hono';
import { type AuditProblem, mustWaitStatus } from '../../../management/httpApi/index.ts';
import type { AuditEnd } from '../security/index.ts';

type Audited = Context<{ Variables: { endAudit: AuditEnd | undefined; isStreamed: true | undefined } }>;

/** Handles a request, and calls `end` with its outcome. `forbidden` is the problem that status 403 stands for. */
export async function withOutcome(context: Context, next: Next, end: AuditEnd, forbidden: AuditProblem): Promise<void> {
  (context as Audited).set('endAudit', end);

  await next();

  if (!(context as Audited).get('isStreamed')) end(problemOf(context.res.status, forbidden));
}

/** Leaves the outcome of a request to its handler, which has sent status 200 before it knows that. */
export function deferOutcome(context: Context): AuditEnd | undefined {
  (context as Audited).set('isStreamed', true);

  return (context as Audited).get('endAudit');
}

function problemOf(status: number, forbidden: AuditProblem): AuditProblem | undefined {
  if (status < 400) return undefined;
  if (status >= 500) return 'unconfirmed';
  if (status === 403) return forbidden;

  return status === 409 || status === mustWaitStatus ? 'conflict' : 'invalid';
}
