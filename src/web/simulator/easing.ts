import { easingMs } from './limits.ts';
import type { Point } from './ringLayout.ts';

/** Moves elements of a page smoothly to their new places, so that the eye can follow. */
export class Easing {
  #places = new Map<string, Point>();
  #isMoving = false;

  /** Whether an element has not reached its place yet. */
  get isMoving(): boolean {
    return this.#isMoving;
  }

  /** The places of all elements after this much real time. A new element is at its place at once. */
  toward(goals: ReadonlyMap<string, Point>, passedMs: number): ReadonlyMap<string, Point> {
    const way = 1 - Math.exp(-passedMs / easingMs);
    const places = new Map<string, Point>();
    this.#isMoving = false;
    for (const [name, goal] of goals) {
      const from = this.#places.get(name) ?? goal;
      const isThere = Math.hypot(goal.x - from.x, goal.y - from.y) < 0.3;
      if (!isThere) this.#isMoving = true;
      const place = { x: from.x + (goal.x - from.x) * way, y: from.y + (goal.y - from.y) * way };
      places.set(name, isThere ? { x: goal.x, y: goal.y } : place);
    }

    this.#places = places;
    return places;
  }
}
