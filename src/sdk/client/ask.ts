import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import type { Bridge, CallWay } from './bridge.ts';
import { timeoutMs } from './limits.ts';
import { invalid, refused, type StoreError, unknownOutcome } from './storeError.ts';

/** Sends one command. Every way in which it can fail is returned as a typed error. */
export async function ask(
  bridge: Bridge,
  command: Command,
  waitsMs: number = timeoutMs,
  how?: CallWay,
): Promise<Result<Answer, StoreError>> {
  const reply = await bridge.call(command, waitsMs, how);
  if (reply.kind === 'refused') return failure(refused(reply));
  if (reply.kind === 'unknown') return failure(unknownOutcome(reply.operation));
  const { answer } = reply;
  return answer.kind === 'error' ? failure(invalid(answer.problem, answer.text)) : success(answer);
}
