import { type Key, must, type Range } from '../../base/index.ts';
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
import { OrderedCallQueues } from '../ordering/orderedCalls.ts';
import type { Destination, Pending, Shunned } from '../pending.ts';
import type { Reply, ReplyBody } from '../storePort.ts';
import { fullDisk } from './cancelWrite.ts';
import { CellByCell, runsCellByCell, type TourCommand } from './cellByCell.ts';
import { DatabaseBorders } from './databaseBorders.ts';
import { OutcomeSearch } from './outcomeSearch.ts';
import type { Route } from './route.ts';
import type { Routes } from './routes.ts';

/** The services of the router that a dispatcher needs. */
interface DispatcherHost {
  send(route: Route, pending: Pending): void;
  /** Refuses the call and tells its caller why. */
  refuse(pending: Pending, reason: string): void;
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
  /** Calls that may be sent, but whose cell is not known yet. */
  #homeless: Pending[] = [];
  readonly #orderedCallQueues = new OrderedCallQueues();
  /** Created once, because they are passed on with every call. */
  readonly #find = (pending: Pending): Destination => this.#headingOf(pending);
  readonly #send = (pending: Pending, destination: Destination): void => this.#go(pending, destination);

  constructor(routes: Routes, host: DispatcherHost) {
    this.#routes = routes;
    this.#host = host;
    this.#borders = new DatabaseBorders(routes, host.requestBorder);
  }

  dispatch(pending: Pending): void {
    const { connectionOrder: order } = pending.call;
    if (order === 0) return this.resume(pending);
    this.#orderedCallQueues.add(pending);
    this.#pump(order);
  }

  /** Sends a call again to another destination. It keeps its place in its order. */
  resume(pending: Pending): void {
    this.#go(pending, this.#headingOf(pending));
  }

  /** The ranges of cells have changed: calls that wait for their cell may go. */
  learned(): void {
    const homeless = this.#homeless;
    this.#homeless = [];
    for (const pending of homeless) this.resume(pending);
    for (const order of this.#orderedCallQueues.waiting) this.#pump(order);
  }

  /** Whether no call of an order is in flight or waiting. */
  isIdle(order: number): boolean {
    return order === 0 || this.#orderedCallQueues.isIdle(order);
  }

  /** A call is finished: others of its order that waited for it may go. */
  over(pending: Pending): void {
    const { connectionOrder: order } = pending.call;
    if (order !== 0 && this.#orderedCallQueues.finish(pending)) this.#pump(order);
  }

  /** Removes calls whose timeout has passed; calls `drop` with the reason for each. */
  expire(nowMs: number, drop: (pending: Pending, reason: string) => void): void {
    const late = this.#homeless.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.#homeless = this.#homeless.filter(({ deadlineMs }) => deadlineMs > nowMs);
    for (const pending of [...late, ...this.#orderedCallQueues.expire(nowMs)]) {
      drop(pending, this.#headingOf(pending) === 'none yet' ? unknownCell : lateBefore);
    }
    // Their order counts them as started.
    for (const pending of late) this.over(pending);
  }

  #pump(order: number): void {
    this.#orderedCallQueues.startReady(order, this.#find, this.#send);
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
