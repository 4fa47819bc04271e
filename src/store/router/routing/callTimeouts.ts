import { must } from '../../../foundation/base/index.ts';
import { type Command, needsNoSpace } from '../../command/index.ts';
import { isAcknowledged, type Pending, refuse, timedOut, unknownReply } from '../pending.ts';
import type { Reply } from '../storePort.ts';
import { type BlockedResult, cancelWrite, fullDisk, reasonOf, type WriteObstacle } from './cancelWrite.ts';
import type { Route } from './route.ts';

/** The services of the router that `CallTimeouts` needs. */
interface CallTimeoutsHost {
  /** Removes a call from its route: its reply follows. */
  settle(route: Route, id: number, pending: Pending): void;
  ask(command: Command, deadlineMs: number, then: (reply: Reply) => void): void;
}

/** Gives up calls whose timeout has passed, and replies with what is known about each. */
export class CallTimeouts {
  readonly #host: CallTimeoutsHost;

  constructor(host: CallTimeoutsHost) {
    this.#host = host;
  }

  /** Checks the calls that were sent on a route. */
  expire(route: Route, nowMs: number): void {
    for (const [id, pending] of route.reads) {
      if (pending.deadlineMs > nowMs || pending.isForwarded) continue;
      this.#host.settle(route, id, pending);
      pending.call.reply.tell(refusalOf(pending));
    }
    for (const [sequence, pending] of route.writes) {
      if (pending.deadlineMs > nowMs || pending.isForwarded) continue;
      const obstacle = obstacleOf(route, sequence) ?? lackOfSpace(route, pending);
      if (obstacle === undefined) this.#giveUp(route, sequence, pending, nowMs);
      else this.#bar(route, sequence, obstacle, nowMs);
    }
  }

  #giveUp(route: Route, sequence: number, pending: Pending, nowMs: number): void {
    const { call, isMoved } = pending;
    this.#host.settle(route, sequence, pending);
    if (isMoved) return refuse(call, timedOut);
    if (!isAcknowledged(call.command) && !pending.isLoggedRead) route.keepUnknown(sequence, nowMs);
    call.reply.tell(unknownReply(pending, { session: route.session, sequence }));
  }

  /** The call keeps its place until the outcome is known, like one that another cell executes. */
  #bar(route: Route, sequence: number, obstacle: WriteObstacle, nowMs: number): void {
    const pending = must(route.writes.get(sequence), 'a write that is given up is not open');
    pending.isMoved = true;
    pending.isForwarded = true;

    const { session } = route;
    cancelWrite({ nowMs, ask: this.#host.ask }, { call: pending.call, obstacle }, { session, sequence }, (reply) => {
      const isOpen = route.writes.get(sequence) === pending;
      if (isOpen && reply.kind === 'unknown') route.keepUnknown(sequence, nowMs);
      if (isOpen) this.#host.settle(route, sequence, pending);
      pending.call.reply.tell(reply.kind === 'unknown' ? unknownReply(pending, reply.operation) : reply);
    });
  }
}

function refusalOf({ call, obstacle }: Pending): Reply {
  const { tag } = call;
  if (obstacle === undefined) return { kind: 'refused', tag, reason: timedOut };
  return { kind: 'refused', tag, reason: reasonOf(obstacle), blockedBy: obstacle.kind };
}

/** The lock conflict of a write, or of a write that it must follow. */
function obstacleOf(route: Route, sequence: number): BlockedResult | undefined {
  for (const one of route.dependencies(sequence)) {
    const { obstacle } = route.writes.get(one)!;
    if (obstacle !== undefined) return obstacle;
  }
  return undefined;
}

/** A cell whose disk became full while a write was on its way still executes the cancellation. */
function lackOfSpace({ hint }: Route, { call, isMoved, isPart }: Pending): WriteObstacle | undefined {
  const isKeptOut = hint.isFull && !isMoved && !isPart && !needsNoSpace(call.command);
  return isKeptOut ? { kind: 'full', reason: fullDisk(hint) } : undefined;
}
