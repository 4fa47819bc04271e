/** Up to this length no room is kept before the first item. */
const shortMax = 16;

/** An array in which an insertion or a removal moves only the items between its place and the nearer end. */
export class Deque<T> {
  /** Undefined before `#first`. */
  #items: (T | undefined)[] = [];
  #first = 0;

  get length(): number {
    return this.#items.length - this.#first;
  }

  /** Returns undefined for the index `length`. */
  at(index: number): T | undefined {
    return index < this.length ? this.#items[this.#first + index] : undefined;
  }

  insert(index: number, item: T): void {
    const movesFront = this.#isNearFront(index);
    if (movesFront && this.#first === 0) this.#makeRoom();

    const items = this.#items;
    if (movesFront) this.#first--;

    const place = this.#first + index;
    if (movesFront) for (let i = this.#first; i < place; i++) items[i] = items[i + 1];
    else for (let i = items.length; i > place; i--) items[i] = items[i - 1];

    items[place] = item;
  }

  remove(index: number): void {
    const items = this.#items;
    const place = this.#first + index;

    if (this.#isNearFront(index)) {
      for (let i = place; i > this.#first; i--) items[i] = items[i - 1];
      items[this.#first++] = undefined;
    } else {
      for (let i = place + 1; i < items.length; i++) items[i - 1] = items[i];
      items.pop();
    }

    if (this.#first > 2 * this.length) this.#releaseRoom();
  }

  #isNearFront(index: number): boolean {
    return this.length > shortMax && 2 * index < this.length;
  }

  #makeRoom(): void {
    const room = this.#items.map((): T | undefined => undefined);
    this.#items = room.concat(this.#items);
    this.#first = room.length;
  }

  #releaseRoom(): void {
    this.#items = this.#items.slice(this.#first);
    this.#first = 0;
  }
}
