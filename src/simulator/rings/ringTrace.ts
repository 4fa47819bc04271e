import type { RingPeers, RunningPeer } from './ringPeers.ts';

/** The last state written to the trace for a peer. */
interface Said {
  readonly phase: string;
  readonly place: string;
}

/** Writes changes of neighbours and phases to the trace, because the messages alone do not show them. */
export class RingTrace {
  readonly #subject: RingPeers;
  readonly #said = new Map<RunningPeer, Said>();

  constructor(subject: RingPeers) {
    this.#subject = subject;
  }

  /** Checks the peers that changed with the last event. */
  observe(): void {
    for (const one of this.#subject.changed) {
      if (this.#subject.isLiving(one)) this.#tell(one);
      else this.#said.delete(one);
    }
  }

  #tell(one: RunningPeer): void {
    const { universe } = this.#subject;
    const { host, view } = one;
    const said = this.#said.get(one);
    const place = `between ${view.predecessor?.address ?? 'nobody'} and ${view.successor?.address ?? 'nobody'}`;
    if (said?.place !== place) universe.note(host.name, 'moved', () => place);
    if (said?.phase !== view.phase) universe.note(host.name, 'phase', () => `${said?.phase ?? 'new'} > ${view.phase}`);
    if (said?.place !== place || said.phase !== view.phase) this.#said.set(one, { phase: view.phase, place });
  }
}
