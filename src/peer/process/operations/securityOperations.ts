import type { Context } from 'hono';
import { authoritiesIn } from '../../../foundation/security/index.ts';
import { auditShownMax } from '../../../management/httpApi/index.ts';
import { authorityBytesMax, decisionsShown } from '../core/limits.ts';
import {
  jsonOr,
  limitParameter,
  type Operation,
  operation,
  type PeerServices,
  reply,
  required,
  wholeNumber,
} from '../http/index.ts';
import type { PeerSecurity } from '../security/index.ts';

export const securityOperations: readonly Operation[] = [
  secured({
    route: 'POST /invitations',
    action: 'invite a machine',
    summary: 'The line that adds one more machine to a system with TLS',
    async run({ services }) {
      const invited = await services.invitations.invite();
      return invited.ok ? reply(invited.value) : reply(`No invitation was made: ${invited.error}.`, 503);
    },
  }),
  secured({
    route: 'POST /expel',
    action: 'expel the peer {peer}',
    // The expelled machine may have sent the request.
    mayEndLogin: true,
    input: { peer: required('PEER') },
    summary: 'Removes a peer for good, without its help',
    async run({ services }, { peer }) {
      const found = await services.register.expel(peer);
      if (!found.ok) return reply(`Peer ${peer} was not removed: ${found.error}.`, 503);
      if (!found.value) return reply(`There is no peer ${peer}. selfman status shows the peers.`, 404);
      const advice = 'Its disk has the key of the system: replace that with selfman ca rotate.';
      return reply(`Peer ${peer} is removed. No peer talks to it any more, and its cells get other members. ${advice}`);
    },
  }),
  secured({
    route: 'POST /authority',
    action: 'replace the key of the system',
    bodyBytesMax: authorityBytesMax,
    summary:
      '[Replaces the key](../operate/secure.md#replace-the-key) of the system by the one in the body, or by a new one',
    async run(security, _, { req }) {
      const text = await req.text();
      const given = authoritiesIn(text)?.authority;
      if (text !== '' && given === undefined)
        return reply('That is no key and certificate of a system. Use what selfman ca --new prints.', 400);

      const begun = await security.rotate(given);
      return begun.ok
        ? reply('The key of the system is being replaced.')
        : reply(`Cannot replace the key: ${begun.error}.`, 503);
    },
  }),
  secured({
    route: 'GET /authority',
    summary: 'JSON: the progress of that rotation (type `RotationReport`)',
    run: async (security) => jsonOr('Cannot read the progress', await security.rotation()),
  }),
  secured({
    route: 'GET /audit',
    input: { limit: limitParameter(decisionsShown, auditShownMax), before: wholeNumber },
    summary:
      'JSON: the changes of the system, the downloads of backups and the failed logins, with their users, the newest first (type `AuditReport`). `before` is the `number` of an entry',
    run: async ({ services }, { limit, before }) =>
      jsonOr('Cannot read the audit trail', await services.trail.read(limit, before)),
  }),
];

interface SecuredOperation<Input> extends Omit<Operation<Input>, 'role' | 'run'> {
  run(security: PeerSecurity, input: Input, context: Context, peer: PeerServices): Promise<Response>;
}

/** Returns an operation for administrators that a system without TLS refuses. */
export function secured<Input>(row: SecuredOperation<Input>): Operation {
  const refusal = 'This system has no TLS and passwords. Other peers join it with selfman start --join.';
  return operation<Input>({
    ...row,
    role: 'admin',
    run: (peer, input, context) =>
      peer.security === undefined ? reply(refusal, 409) : row.run(peer.security, input, context, peer),
  });
}
