import { parse } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import { operationGroup, type RequestMessage } from '../../command/index.ts';

/**
 * The answer to a request that this replica neither proposed nor read, with the address of the leader; empty if
 * unknown. Undefined for a group that cannot be parsed, because its sender is unknown.
 */
export function notLeaderReply(request: RequestMessage, leader: Address): RequestMessage | undefined {
  const { kind, cell } = request;
  if (kind === 'read') {
    const ids = request.reads.map(({ id }) => id);
    return { kind: 'notLeader', cell, leader, session: '', sequences: [], ids };
  }

  if (kind === 'followerRead') {
    const answers = request.reads.map(({ id }) => ({ id, result: undefined }));
    return { kind: 'nearAnswers', cell, reader: request.reader, answers };
  }

  const parsed = kind === 'forward' ? parse(operationGroup, request.group) : undefined;
  if (!parsed?.ok) return undefined;

  const { session, operations } = parsed.value;
  const sequences = operations.map(({ sequence }) => sequence);
  return { kind: 'notLeader', cell, leader, session, sequences, ids: [] };
}
