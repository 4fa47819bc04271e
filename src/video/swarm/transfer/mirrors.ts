import type { Bytes } from '../../../foundation/base/index.ts';
import type { HttpRequest, ViewerHost } from '../host.ts';
import { HttpRate } from './httpRate.ts';

/** The peers that serve a stream. A viewer uses one of them until it fails. */
export class Mirrors {
  readonly rate = new HttpRate();
  readonly #world: ViewerHost;
  readonly #count: number;
  readonly #onChange: () => void;
  #current = 0;

  constructor(world: ViewerHost, count: number, onChange: () => void) {
    this.#world = world;
    this.#count = count;
    this.#onChange = onChange;
  }

  get current(): number {
    return this.#current;
  }

  fetch(request: Omit<HttpRequest, 'mirror'>, done: (body: Bytes | undefined) => void): () => void {
    const mirror = this.#current;
    const startMs = this.#world.nowMs();

    return this.#world.fetch({ ...request, mirror }, (body) => {
      if (body === undefined) this.fail(mirror);
      else this.rate.onRoundTrip(this.#world.nowMs() - startMs);
      done(body);
    });
  }

  /** Moves on to another peer at random, so that the viewers of a lost peer spread over the others. */
  fail(mirror: number): void {
    if (mirror !== this.#current || this.#count === 1) return;
    this.#current = (mirror + 1 + Math.floor(this.#world.fraction() * (this.#count - 1))) % this.#count;
    this.#onChange();
  }
}
