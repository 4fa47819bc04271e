import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { deferred, type Failure, fail, notAnInteger, type Plan, replyWith } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';

/** WAIT replicas timeout */
export function planWait(request: Request, client: Client, context: CommandContext): Plan {
  if (numberAt(request, 1) === undefined) return notAnInteger;
  return (
    refuseTimeout(request, 2) ?? planCopies(client, context, (reply, copies) => reply.integer(Math.max(0, copies - 1)))
  );
}

/** WAITAOF local replicas timeout. The first copy counts as the local one. */
export function planWaitForDisks(request: Request, client: Client, context: CommandContext): Plan {
  const local = numberAt(request, 1);
  const replicas = numberAt(request, 2);
  if (local === undefined) return notAnInteger;
  if (local !== 0 && local !== 1) return fail('ERR value is out of range, value must between 0 and 1');
  if (replicas === undefined || replicas < 0) return fail('ERR value is out of range, must be positive');

  const say = (reply: ReplyWriter, copies: number): void => {
    reply.array(2);
    reply.integer(Math.min(1, copies));
    reply.integer(Math.max(0, copies - 1));
  };

  return refuseTimeout(request, 3) ?? planCopies(client, context, say);
}

function refuseTimeout(request: Request, index: number): Failure | undefined {
  const timeoutMs = numberAt(request, index);
  if (timeoutMs === undefined) return fail('ERR timeout is not an integer or out of range');
  return timeoutMs < 0 ? fail('ERR timeout is negative') : undefined;
}

/**
 * A write is acknowledged when a majority of its cell has it on disk, so there is nothing to wait for. Eventual writes
 * and those of a running script may have no copy yet.
 */
function planCopies(client: Client, context: CommandContext, say: (reply: ReplyWriter, copies: number) => void): Plan {
  if (client.isScript || client.isEventual) return replyWith((reply) => say(reply, 0));
  return deferred((done) => context.cellProbes.smallestMajority(done), say);
}
