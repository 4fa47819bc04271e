import { coordinatorWaitMs, sourceQueryMs } from './limits.ts';
import type { Link } from './links.ts';
import { type CoordinatorOrder, runsInclude } from './messages.ts';
import type { Session, SessionParts } from './session.ts';
import type { Download } from './transfer/downloads.ts';

/** Shares a rendition of a file. The coordinator names viewers that have the next segments, and this one pulls. */
export class FileSession implements Session {
  readonly needsSocket = true;
  readonly pullAfterMs = 0;
  readonly hasAllParents = false;
  readonly isInRing = false;
  readonly #parts: SessionParts;
  #position: number;
  #sources: readonly string[] = [];
  /** The time of the last report that asked for sources, and whether the coordinator has answered. */
  #queryMs: number;
  #isAnswered = false;

  constructor(parts: SessionParts, position: number) {
    this.#parts = parts;
    this.#position = position;
    this.#queryMs = parts.world.nowMs();
  }

  get reported(): Session['reported'] {
    return { parents: [], audience: { viewers: 1, pieces: 0, latePieces: 0 }, position: this.#position };
  }

  get expectsSources(): boolean {
    const { world, links } = this.#parts;
    if (!this.#isAnswered) return world.nowMs() - this.#queryMs < coordinatorWaitMs / 2;
    // An open link is of use only after its first `have`.
    return this.#sources.some((id) => links.get(id)?.has.rendition === -1);
  }

  fetchesForSite(): boolean {
    return false;
  }

  isCutOff(): boolean {
    return false;
  }

  isFed(): boolean {
    return false;
  }

  isNeeded(id: string): boolean {
    return this.#sources.includes(id);
  }

  onWelcome(): void {}

  onOrder(order: CoordinatorOrder): void {
    if (order.kind !== 'sources') return;
    this.#isAnswered = true;
    this.#sources = [...order.local, ...order.remote];
    for (const id of this.#sources) this.#parts.links.connect(id, order.remote.includes(id));
  }

  onOpen({ id }: Link): void {
    if (this.isNeeded(id)) this.#parts.socket.send({ kind: 'rate', parent: id, outcome: 'connected' });
  }

  onMessage(): void {}

  onClose(id: string, wasOpen: boolean): void {
    if (!wasOpen && this.isNeeded(id)) this.#parts.socket.send({ kind: 'rate', parent: id, outcome: 'unreachable' });
  }

  /** Asks for sources after a seek, and from time to time while no neighbour has the next segment. */
  onRequest({ rendition, sequence }: Download): void {
    const { world, links, socket, report } = this.#parts;
    const isSeek = sequence !== this.#position && sequence !== this.#position + 1;
    this.#position = sequence;
    if (links.open.some(({ has }) => has.rendition === rendition && runsInclude(has.runs, sequence))) return;
    if (!socket.isReady || (!isSeek && world.nowMs() - this.#queryMs < sourceQueryMs)) return;

    this.#queryMs = world.nowMs();
    this.#isAnswered = false;
    report();
  }

  onMedia(): void {}

  onFallback(): boolean {
    return false;
  }

  tick(): void {}

  stop(): void {}
}
