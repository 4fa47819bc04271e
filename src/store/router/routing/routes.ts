import { fullRange, intersection, type Key, type Range } from '../../../foundation/base/index.ts';
import { absorbedIn, absorberIn, type CellHint, countUpTo, supersedes } from '../../cell/index.ts';
import type { CellSpan } from '../storePort.ts';
import { Route } from './route.ts';

/** The routes to all known cells, sorted by range. */
export class Routes {
  /** All keys that these cells hold together. */
  readonly whole: Range;
  readonly #routes: Route[] = [];
  /** The same routes by the names of the cells. */
  readonly #named = new Map<string, Route>();
  /**
   * Routes to cells that were merged into others. Each sends to the cell that absorbed it, as long as it has open
   * calls.
   */
  #old: Route[] = [];
  /** For each merged cell, the one that absorbed it. */
  readonly #absorbers = new Map<string, string>();

  constructor(whole: Range = fullRange) {
    this.whole = whole;
  }

  /** All routes, including old ones. */
  *[Symbol.iterator](): Iterator<Route> {
    yield* this.#routes;
    yield* this.#old;
  }

  /** All cells in order; none while the cell of some key is unknown. */
  get cells(): readonly CellSpan[] {
    return (this.spans(this.whole) ?? []).map((span) => {
      const route = this.locate(span);
      const memberCount = typeof route === 'string' ? 0 : route.hint.members.length;
      return { ...span, isFull: this.isFull(span), memberCount };
    });
  }

  /** The number of known cells. */
  get count(): number {
    return this.#routes.length;
  }

  get(cell: string): Route | undefined {
    return this.#named.get(cell);
  }

  /**
   * The route to a cell, or to the one that seems to have absorbed it. If that one was split since, another part may
   * have the sessions.
   */
  absorberOf(cell: string): Route | undefined {
    let at: string | undefined = cell;
    // A cell is always absorbed by a lower one, so this ends.
    while (at !== undefined && this.get(at) === undefined) at = this.#absorbers.get(at);
    return at === undefined ? undefined : this.get(at);
  }

  /** The route to which a message from a cell belongs. */
  find(cell: string, isMeant: (route: Route) => boolean): Route | undefined {
    const route = this.get(cell);
    if (route !== undefined && isMeant(route)) return route;
    return this.#old.find((old) => old.hint.cell === cell && isMeant(old));
  }

  add(hint: CellHint, version: number, session: string): void {
    const absorber = absorberIn(this.#routes, hint);
    if (absorber !== undefined) {
      this.#absorbers.set(hint.cell, absorber.hint.cell);
      return;
    }

    const route = new Route(hint, version, session);
    this.#routes.splice(countUpTo(this.#routes, hint.from), 0, route);
    this.#named.set(hint.cell, route);
  }

  /**
   * Removes the routes to cells that were absorbed by the one with that hint, and returns them. That cell knows the
   * outcomes of their open calls, by their names.
   */
  retire(hint: CellHint, version: number): readonly Route[] {
    const gone = absorbedIn(this.#routes, hint);
    this.#old = this.#old.filter(({ writes, reads }) => writes.size > 0 || reads.size > 0);
    for (const route of gone) {
      this.#absorbers.set(route.hint.cell, hint.cell);
      this.#routes.splice(this.#routes.indexOf(route), 1);
      this.#named.delete(route.hint.cell);
    }

    for (const old of this.#old) {
      if (supersedes(hint, old.hint)) old.redirect(hint, version);
      else if (old.hint.cell === hint.cell && version > old.version) old.learn(hint, version);
    }

    this.#old.push(...gone);
    return gone;
  }

  /** The cell that holds all keys of a range; any cell if the command names no keys. */
  locate(range: Range | undefined): Route | 'none yet' | 'many cells' {
    if (range === undefined) return this.#routes[0] ?? 'none yet';
    const index = this.#holderOf(range.from);
    if (index < 0) return 'none yet';
    const end = this.#endAt(index);
    const holds = end === undefined || (range.to !== undefined && range.to <= end);
    return holds ? this.#routes[index]! : 'many cells';
  }

  /** The route to the cell that holds a key; undefined if that is unknown. */
  at(key: Key): Route | undefined {
    const index = this.#holderOf(key);
    return index < 0 ? undefined : this.#routes[index];
  }

  /** The index of the cell that holds the key; -1 if it is unknown. */
  #holderOf(key: Key): number {
    const index = this.#indexAt(key);
    const end = index < 0 ? undefined : this.#endAt(index);
    return end !== undefined && key >= end ? -1 : index;
  }

  /** The index of the last cell that begins at or before the key; -1 if there is none. */
  #indexAt(key: Key): number {
    return countUpTo(this.#routes, key) - 1;
  }

  /** Whether the cell that holds all keys of a range is known to have a full disk. */
  isFull(range: Range | undefined): boolean {
    const route = this.locate(range);
    return typeof route !== 'string' && route.hint.isFull;
  }

  /** The cell that holds all of a range; empty if unknown. */
  cellOf(range: Range): string {
    const route = this.locate(range);
    return typeof route === 'string' ? '' : route.hint.cell;
  }

  /** Whether a cell begins at the key. */
  hasBorder(at: Key): boolean {
    return this.#routes[this.#indexAt(at)]?.hint.from === at;
  }

  /** The cell that holds a key; empty if unknown. */
  cellAt(key: Key): string {
    return this.at(key)?.hint.cell ?? '';
  }

  /** The first part of a range, or the last if `isDown`, that a single cell holds; all of it if no cell is known. */
  firstPart(range: Range, isDown: boolean): Range {
    const parts: Range[] = [];
    for (let i = 0; i < this.#routes.length; i++) {
      const part = intersection(this.#spanAt(i), range);
      if (part !== undefined) parts.push(part);
    }

    const part = isDown ? parts.at(-1) : parts[0];
    const isAtEnd = isDown ? part?.to === range.to : part?.from === range.from;
    return part !== undefined && isAtEnd ? part : range;
  }

  /** The parts of a range that each known cell holds; undefined if the cell of some key is unknown. */
  spans(range: Range): Range[] | undefined {
    const spans: Range[] = [];
    let { from } = range;
    for (let i = 0; i < this.#routes.length; i++) {
      const span = intersection(this.#spanAt(i), range);
      if (span === undefined) continue;
      if (span.from !== from) return undefined;
      spans.push(span);
      if (span.to === range.to || span.to === undefined) return spans;
      from = span.to;
    }
    return undefined;
  }

  /** The largest range that the cell can have: its hint may be older than a split that created the next cell. */
  #spanAt(index: number): Range {
    return { from: this.#routes[index]!.hint.from, to: this.#endAt(index) };
  }

  #endAt(index: number): Key | undefined {
    const { to } = this.#routes[index]!.hint;
    const next = this.#routes[index + 1]?.hint.from;
    return next !== undefined && (to === undefined || next < to) ? next : to;
  }
}
