import type { CommandEntry } from '../commandEntry.ts';
import type { ClientCall } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { type BusyReplies, type ParsedCommand, type Pushes, ReplySlot } from './replySlot.ts';

export function isOfBrowser(request: Request): boolean {
  const name = request.word(0);
  return name === 'post' || name === 'host:';
}

export function isBlocking(slot: ReplySlot | BusyReplies | Pushes): boolean {
  return slot instanceof ReplySlot && !slot.isReady && slot.plan.kind === 'ask' && slot.plan.waitMs !== undefined;
}

export function callOf({ plan }: Pick<ParsedCommand, 'plan'>): ClientCall | undefined {
  return plan.kind === 'ask' ? plan.call : undefined;
}

/** A request for changes mostly waits, so it would only take the place of other commands. */
export function needsAdmission({ plan }: ParsedCommand): boolean {
  return plan.kind === 'ask' && plan.call?.callClass !== 'poll';
}

/** Whether the command only accesses certain keys in the store, and changes no state of its connection. */
export function isOfKeys({ order, keys }: CommandEntry): boolean {
  return order === 'free' && keys[0] > 0;
}
