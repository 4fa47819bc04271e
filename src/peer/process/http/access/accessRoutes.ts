import type { Context, Hono } from 'hono';
import type { Result } from '../../../../base/index.ts';
import type { AuditReport, RotationReport } from '../../../../httpApi/index.ts';
import { authoritiesIn, type Credential } from '../../../../security/index.ts';
import { auditShownMax, authorityBytesMax, decisionsShown } from '../../limits.ts';
import { bodyLimit } from './bodyLimit.ts';
import type { HttpUsers } from './httpAccess.ts';

/** What the HTTP server needs of a peer with TLS and passwords. */
export interface HttpSecurity extends HttpUsers {
  /** Makes an invitation for one more machine. */
  invite(): Promise<Result<string, string>>;
  /** The last entries of the audit trail, the newest first. */
  audit(limit: number): Promise<Result<readonly AuditReport[], string>>;
  /** Removes a peer for good. False if there is no such peer. */
  expel(name: string): Promise<Result<boolean, string>>;
  /** Begins to replace the authority by the given one, or by a new one. */
  rotate(given: Credential | undefined): Promise<Result<undefined, string>>;
  rotation(): Promise<Result<RotationReport, string>>;
}

const rotateAdvice = 'Its disk has the key of the system: replace that with selfman ca rotate.';

/**
 * `POST /invitations` returns the text that one more machine needs. `POST /expel?peer=PEER` removes a peer for good.
 * `GET /audit` lists who did what.
 */
export function addAccessRoutes(app: Hono, security: HttpSecurity | undefined): void {
  addAuthorityRoutes(app, security);
  app.post('/invitations', async (context) => {
    if (security === undefined) return refuse(context);
    const invited = await security.invite();
    return invited.ok
      ? context.text(`${invited.value}\n`)
      : context.text(`No invitation was made: ${invited.error}.\n`, 503);
  });
  app.get('/audit', async (context) => {
    if (security === undefined) return refuse(context);
    const limit = Number(context.req.query('limit') ?? decisionsShown);
    if (!Number.isInteger(limit) || limit < 1 || limit > auditShownMax)
      return context.text(`Invalid limit. Use 1 to ${auditShownMax}.\n`, 400);
    const found = await security.audit(limit);
    return found.ok ? context.json(found.value) : context.text(`Cannot read the audit trail: ${found.error}.\n`, 503);
  });
  app.post('/expel', async (context) => {
    if (security === undefined) return refuse(context);
    const peer = context.req.query('peer') ?? '';
    if (peer === '') return context.text('Missing parameter. Use POST /expel?peer=PEER.\n', 400);
    const found = await security.expel(peer);
    if (!found.ok) return context.text(`Peer ${peer} was not removed: ${found.error}.\n`, 503);
    return found.value
      ? context.text(
          `Peer ${peer} is removed. No peer talks to it any more, and its cells get other members. ${rotateAdvice}\n`,
        )
      : context.text(`There is no peer ${peer}. selfman status shows the peers.\n`, 404);
  });
}

/** `POST /authority` replaces the key of the system by that in the body, or by a new one. `GET` shows the progress. */
function addAuthorityRoutes(app: Hono, security: HttpSecurity | undefined): void {
  app.post('/authority', bodyLimit({ maxSize: authorityBytesMax }), async (context) => {
    if (security === undefined) return refuse(context);
    const text = await context.req.text();
    const given = authoritiesIn(text)?.authority;
    if (text !== '' && given === undefined)
      return context.text('That is no key and certificate of a system. Use what selfman ca --new prints.\n', 400);
    const begun = await security.rotate(given);
    return begun.ok
      ? context.text('The key of the system is being replaced.\n')
      : context.text(`Cannot replace the key: ${begun.error}.\n`, 503);
  });
  app.get('/authority', async (context) => {
    if (security === undefined) return refuse(context);
    const found = await security.rotation();
    return found.ok ? context.json(found.value) : context.text(`Cannot read the progress: ${found.error}.\n`, 503);
  });
}

function refuse(context: Context): Response {
  return context.text('This system has no TLS and passwords. Other peers join it with selfman start --join.\n', 409);
}
