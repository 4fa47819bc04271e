import type { Link, LinkListener } from '../../apps/volume/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';

/** The way of one direction. `blocked` keeps the messages, and `lost` means that the receiving process has ended. */
export type Route = () => 'open' | 'blocked' | 'lost';

const latencyMsMax = 15;
const retransmitMsMax = 800;

/** One end of a stream like TCP. What it has sent still arrives after its process has ended. */
export class LinkEnd<Sent, Received> implements Link<Sent, Received> {
  readonly #universe: Universe;
  readonly #route: Route;
  readonly #inFlight: (() => void)[] = [];
  #other!: LinkEnd<Received, Sent>;
  #listener: LinkListener<Received> | undefined;
  #isClosed = false;

  private constructor(universe: Universe, route: Route) {
    this.#universe = universe;
    this.#route = route;
  }

  /** Returns the near end. `accept` gets the far end before the first message. */
  static dial<Sent, Received>(
    universe: Universe,
    { forth, back }: { readonly forth: Route; readonly back: Route },
    accept: (far: Link<Received, Sent>) => void,
  ): Link<Sent, Received> {
    const near = new LinkEnd<Sent, Received>(universe, forth);
    const far = new LinkEnd<Received, Sent>(universe, back);
    near.#other = far;
    far.#other = near;

    near.#transmit(() => accept(far));
    return near;
  }

  listen(listener: LinkListener<Received>): void {
    this.#listener = listener;
  }

  send(message: Sent): void {
    this.#transmit(() => this.#other.#listener?.onMessage(message));
  }

  close(): void {
    this.#transmit(() => this.#other.#listener?.onClose());
    this.#listener = undefined;
    this.#isClosed = true;
  }

  #transmit(arrive: () => void): void {
    if (this.#isClosed) return;

    this.#inFlight.push(arrive);
    if (this.#inFlight.length === 1) this.#deliverWithin(latencyMsMax);
  }

  #deliverWithin(delayMsMax: number): void {
    const { random } = this.#universe;

    this.#universe.after(random.between(1, delayMsMax), () => {
      const route = this.#route();
      if (route === 'lost') return;
      if (route === 'blocked') return this.#deliverWithin(retransmitMsMax);

      const arriving = this.#inFlight.splice(0, 1 + random.below(this.#inFlight.length));
      if (this.#inFlight.length > 0) this.#deliverWithin(latencyMsMax);
      for (const arrive of arriving) arrive();
    });
  }
}
