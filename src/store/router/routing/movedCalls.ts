import type { CellHint } from '../../cell/index.ts';
import { cellOfSession } from '../../command/index.ts';
import { type Pending, renewTimeout, type Shunned } from '../pending.ts';
import { type Reply, replyTo } from '../storePort.ts';
import type { RequestBatch } from './requestBatch.ts';
import type { Route } from './route.ts';

/** The services of the router that `MovedCalls` needs. */
interface MovedCallsHost {
  nowMs(): number;
  /** Makes a call of the router itself with the same command. */
  forward(pending: Pending, avoidedCell: Shunned, then: (reply: Reply) => void): void;
  /** Sends calls again that no route holds. */
  restart(unsent: readonly Pending[]): void;
  /** Removes a call from its route: its reply follows. */
  finish(route: Route, id: number, pending: Pending, end: Reply['kind']): void;
}

/** Calls whose keys have moved to another cell. The old one will never execute them (CELL-15). */
export class MovedCalls {
  readonly #requestBatch: RequestBatch;
  readonly #host: MovedCallsHost;

  constructor(requestBatch: RequestBatch, host: MovedCallsHost) {
    this.#requestBatch = requestBatch;
    this.#host = host;
  }

  /**
   * Sends a call, under another name, to the cell that holds its keys. A write keeps its place here until it is done:
   * calls that must follow it wait, and this cell keeps their results.
   */
  add(route: Route, id: number, pending: Pending): void {
    const { call, isRead } = pending;
    if (isRead && call.connectionOrder !== 0) return this.#restartReads(route, pending);

    pending.isMoved = true;
    const isFirst = (route.orders.firstWrite(call.connectionOrder) ?? id) === id;
    if (isFirst) this.#forward(route, id, pending);
  }

  /**
   * The cell was merged into another one. That one reports the outcomes of the writes in flight; everything else
   * is sent to it again.
   */
  onMerged(route: Route, absorber: CellHint, version: number): void {
    const unsent = route.unopened.splice(0);
    for (const [id, pending] of [...route.reads]) if (route.reads.has(id)) this.add(route, id, pending);
    route.redirect(absorber, version);
    this.#requestBatch.send(route, [...route.writes.keys()], []);
    this.#host.restart(unsent);
  }

  /** A write has ended. The next one of its order may have waited for it, to be executed there or here. */
  afterWrite(route: Route, { call, isMoved }: Pending, end: Reply['kind']): void {
    if (isMoved) this.#resumeFollowers(route, call.connectionOrder, end);

    const sequence = route.orders.firstWrite(call.connectionOrder);
    if (sequence === undefined) return;

    const next = route.writes.get(sequence)!;
    if (next.isMoved) this.#forward(route, sequence, next);
  }

  /** Sends the writes up to the next moved one. Those after it would come too early again. */
  #resumeFollowers(route: Route, order: number, end: Reply['kind']): void {
    const followers = route.orders.writesOf(order);
    const nowMs = this.#host.nowMs();
    for (const sequence of end === 'done' ? followers : []) {
      const follower = route.writes.get(sequence)!;
      renewTimeout(follower, nowMs);
      follower.sentMs = nowMs;
    }

    const nextMoved = followers.findIndex((sequence) => route.writes.get(sequence)!.isMoved);
    this.#requestBatch.send(route, nextMoved < 0 ? followers : followers.slice(0, nextMoved), []);
  }

  /** The later reads of the order must not be answered before this one, so all of them start again. */
  #restartReads(route: Route, moved: Pending): void {
    moved.avoidedCell = avoidedCellOf(route, moved);
    this.#host.restart(route.takeReads(moved.call.connectionOrder));
  }

  #forward(route: Route, id: number, pending: Pending): void {
    if (pending.isForwarded) return;

    pending.isForwarded = true;
    this.#host.forward(pending, avoidedCellOf(route, pending), (reply) => {
      const { call, isRead, heldMs } = pending;
      if ((isRead ? route.reads : route.writes).get(id) === pending) this.#host.finish(route, id, pending, reply.kind);
      call.reply.tell(replyTo(call.tag, reply, heldMs));
    });
  }
}

/** The cell of the session gave the answer. The cell that absorbed it repeats the answer, but may hold the keys. */
function avoidedCellOf({ session }: Route, { version }: Pending): Shunned {
  return { cell: cellOfSession(session), version };
}
