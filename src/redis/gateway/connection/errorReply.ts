import { unreachable } from '../../../foundation/base/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { type IdSigner, textOfOperation, unsigned } from '../access/operationId.ts';

/** Codes of Redis where it has one. Clients that know TRYAGAIN retry. */
const refusalCodes = { locked: 'TRYAGAIN', reserved: 'RESERVED', apart: 'CROSSSLOT', denied: 'NOPERM' } as const;

/** The error reply for a command that the store did not execute, or whose outcome is unknown. */
export function errorReplyFor(reply: Reply, user: string, signer: IdSigner = unsigned): string {
  switch (reply.kind) {
    case 'unknown': {
      const id = textOfOperation(reply.operation, user, signer);
      return `UNKNOWN outcome of ${id}; the command may have been executed. Before you send it again, ask: SELFMAN OUTCOME ${id}`;
    }
    case 'refused':
      return `${reply.blockedBy === undefined ? 'CLUSTERDOWN' : refusalCodes[reply.blockedBy]} ${reply.reason}`;
    case 'done':
      return 'ERR the command was answered twice';
    default:
      return unreachable(reply);
  }
}
