import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Answer } from '../../../store/command/index.ts';
import { type Reply, timedOut } from '../../../store/router/index.ts';

/**
 * The answer of a cell to an admin request. The failure says why it was not done. `what` completes "that the cell
 * has".
 */
export function adminReplyOf(reply: Reply, what: string): Result<Answer, string> {
  // A request that is still being carried out ends like one that no leader answered.
  if (reply.kind === 'unknown' || (reply.kind === 'refused' && reply.reason === timedOut)) {
    const advice = 'Check selfman status, then run the same command again: it continues where it was';
    return failure(`no leader confirmed in time that the cell has ${what}. ${advice}`);
  }

  if (reply.kind === 'refused') return failure(reply.reason);

  const { answer } = reply;
  if (answer.kind === 'declined') return failure(answer.reason);
  return answer.kind === 'error' ? failure(answer.text) : success(answer);
}
