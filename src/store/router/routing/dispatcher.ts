import { type Key, must, type Range } from '../../../foundation/base/index.ts';
import {
  type Command,
  cellOfSession,
  isBelowDatabases,
  isScript,
  movedAnswer,
  needsNoSpace,
  plainKeyOf,
  rangeOf,
  reachesDatabases,
} from '../../command/index.ts';
import { OrderedCallQueues, type OrderedCallsHost } from '../ordering/orderedCallQueues.ts';
import type { Destination, Pending, Shunned } from '../pending.ts';
import type { Reply, ReplyBody } from '../storePort.ts';
import { fullDisk } from './cancelWrite.ts';
import { CellByCell, runsCellByCell, type TourCommand } from './cellByCell.ts';
import { DatabaseBorders } from './databaseBorders.ts';
import { OutcomeSearch } from './outcomeSearch.ts';
import type { Route } from './route.ts';
import type { Routes } from './routes.ts';

/** The services of the router that a dispatcher needs. */
interface DispatcherHost extends Pick<OrderedCallsHost, 'runs' | 'nowMs' | 'atTurnEnd'> {
  send(route: Route, pending: Pending): void;
  /** Refuses the call and tells its caller why. */
  refuse(pending: Pending, reason: string): void;
  /** The same for a call that its order has not started. */
  drop(pending: Pending, reason: string): void;
  /** Replies to the call. */
  done(pending: Pending, reply: ReplyBody): void;
  /** Makes a call of the dispatcher itself, which is a part of another one. */
  askPart(whole: Pending, part: Command, then: (reply: Reply) => void): void;
  /** Asks for a cell that begins at the key, in a later turn. `done` is called on failure too. */
  readonly requestBorder: (at: Key, done: () => void) => void;
  /** Executes the call as a transaction over several cells. */
  transact(pending: Pending): void;
}

const unknownCell = 'this peer has not found the cell of the key yet. The command was not executed: try again';
const lateBefore = 'earlier commands took too long. The command was not executed: try again';

/** Finds the cell of each call, and keeps calls that cannot be sent yet. */
export class Dispatcher {
  readonly #routes: Routes;
  readonly #host: DispatcherHost;
  readonly #borders: DatabaseBorders;
  /** Calls without an order whose cell is not known yet. */
  #homeless: Pending[] = [];
  readonly #orderedCallQueues: OrderedCallQueues;

  constructor(routes: Routes, host: DispatcherHost) {
    this.#routes = routes;
    this.#host = host;
    this.#borders = new DatabaseBorders(routes, host.requestBorder);
    this.#orderedCallQueues = new OrderedCallQueues({
      runs: host.runs,
      nowMs: host.nowMs,
      atTurnEnd: host.atTurnEnd,
      destinationOf: (pending) => this.#headingOf(pending),
      send: (pending, destination) => this.#go(pending, destination),
      drop: (pending) => host.drop(pending, this.#headingOf(pending) === 'none yet' ? unknownCell : lateBefore),
    });
  }

  dispatch(pending: Pending): void {
    if (pending.call.connectionOrder === 0) this.resume(pending);
    else this.#orderedCallQueues.add(pending);
  }

  /** Sends a call without an order to the destination that it has now. */
  resume(pending: Pending): void {
    this.#go(pending, this.#headingOf(pending));
  }

  /** Sends calls again that were not executed and that no route holds. They are the latest ones of their orders. */
  restart(unsent: readonly Pending[]): void {
    const byOrder = new Map<number, Pending[]>();
    for (const pending of unsent) {
      const { connectionOrder: order } = pending.call;
      if (order === 0) this.resume(pending);
      else if (byOrder.has(order)) byOrder.get(order)!.push(pending);
      else byOrder.set(order, [pending]);
    }

    for (const calls of byOrder.values()) this.#orderedCallQueues.restart(calls);
  }

  /** The ranges of cells have changed: calls that wait for their cell may go. */
  learned(): void {
    const homeless = this.#homeless;
    this.#homeless = [];
    for (const pending of homeless) this.resume(pending);
    this.#orderedCallQueues.startAll();
  }

  /** Whether no call of an order is in flight or waiting. */
  isIdle(order: number): boolean {
    return order === 0 || this.#orderedCallQueues.isIdle(order);
  }

  /** A call is finished: others of its order that waited for it may go. */
  over(pending: Pending, end: Reply['kind']): void {
    if (pending.call.connectionOrder !== 0) this.#orderedCallQueues.finish(pending, end);
  }

  /** Refuses the calls whose timeout has passed. */
  expire(nowMs: number): void {
    const late = this.#homeless.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.#homeless = this.#homeless.filter(({ deadlineMs }) => deadlineMs > nowMs);
    for (const pending of late) this.#host.refuse(pending, unknownCell);
    this.#orderedCallQueues.expire();
  }

  #headingOf({ call: { command }, avoidedCell: shunned, isPart }: Pending): Destination {
    const key = plainKeyOf(command);
    if (key !== undefined && shunned === undefined && isBelowDatabases(key))
      return this.#routes.at(key)?.hint ?? 'none yet';
    if (command.kind === 'resolve') {
      const own = this.#routes.get(cellOfSession(command.session));
      if (own !== undefined) return isTurnedAway(shunned, own) ? 'none yet' : own.hint;
      return this.#routes.spans(this.#routes.whole) === undefined ? 'none yet' : 'many cells';
    }

    const range = rangeOf(command);
    if (range !== undefined && reachesDatabases(range) && !this.#borders.admits(command)) return 'none yet';

    const route = this.#routes.locate(range);
    if (route === 'many cells' && runsCellByCell(command)) return this.#isDivided(command) ? route : 'none yet';
    if (typeof route === 'string') return route;
    if (!isTurnedAway(shunned, route)) return route.hint;
    if (isScript(command)) return 'many cells';
    // The cell may hold other parts of the transaction by now, so the coordinator divides it again.
    return isPart && command.kind === 'prepare' ? 'many cells' : 'none yet';
  }

  /** Whether the first cell of a command over many cells is known. */
  #isDivided(command: TourCommand): boolean {
    const whole = rangeOf(command) ?? this.#routes.whole;
    const { from, to } = this.#routes.firstPart(whole, command.kind === 'range' && command.isDown);
    return from !== whole.from || to !== whole.to;
  }

  #go(pending: Pending, destination: Destination): void {
    if (destination === 'none yet') {
      this.#homeless.push(pending);
      return;
    }

    if (destination === 'many cells') return this.#spread(pending);

    const route = must(this.#routes.get(destination.cell), 'a call is for a cell without a route');
    // A cell with a full disk still serves reads and deletes. Other writes that were sent before may still be executed.
    if (route.hint.isFull && !needsNoSpace(pending.call.command))
      return this.#host.refuse(pending, fullDisk(route.hint));
    this.#host.send(route, pending);
  }

  /** Asks one cell after the other, if the command allows it. */
  #spread(pending: Pending): void {
    const { call } = pending;
    if (pending.isPart) return this.#host.done(pending, { kind: 'done', answer: movedAnswer });
    if (!runsCellByCell(call.command) && call.command.kind !== 'resolve') return this.#host.transact(pending);

    const ask = (part: Command, then: (reply: Reply) => void): void => this.#host.askPart(pending, part, then);
    const done = (reply: Reply): void => this.#host.done(pending, reply);
    if (call.command.kind === 'resolve') {
      const cells = (this.#routes.spans(this.#routes.whole) ?? []).map(({ from }) => from);
      const absorber = this.#routes.absorberOf(cellOfSession(call.command.session))?.hint.from;
      const likely = cells.filter((from) => from === absorber);
      return new OutcomeSearch(call.command, [...new Set([...likely, ...cells])], { ask }, done).proceed();
    }

    const host = { firstPart: (range: Range, isDown: boolean) => this.#routes.firstPart(range, isDown), ask };
    new CellByCell(call, call.command, rangeOf(call.command) ?? this.#routes.whole, host, done).next();
  }
}

/**
 * Whether the cell has already rejected the call and nothing newer is known about it: asking it again would be useless.
 */
function isTurnedAway(shunned: Shunned | undefined, { hint, version }: Route): boolean {
  return shunned !== undefined && shunned.cell === hint.cell && shunned.version >= version;
}
