import type { Duplex } from 'node:stream';
import { type Database, type HoldState, holdMsMax } from '../../../hosting/index.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import { markPoint } from './logStream.ts';
import { withPrimarySession } from './primarySession.ts';

interface Holding {
  readonly id: string;
  /** Each passes on the replies that one client has missed. */
  readonly releases: (() => void)[];
  readonly abort: AbortController;
  readonly timeout: NodeJS.Timeout;
}

/** The part of a primary in a restore point. POINT-1: no client learns of a commit after the mark until the release. */
export class DatabaseHold {
  readonly #parts: DatabaseParts;
  #holding: Holding | undefined;
  #state: HoldState | undefined;

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
  }

  /** `record`: undefined unless this copy is an open primary. */
  stateFor(record: Database | undefined): HoldState | undefined {
    const id = record?.hold?.id;
    if (id === undefined) return undefined;

    return this.#state?.id === id ? this.#state : { id, stage: 'ready' };
  }

  /** `record`: as above. `clients`: the connections of the applications. */
  follow(record: Database | undefined, clients: readonly Duplex[]): void {
    const id = record?.hold?.phase === 'holding' ? record.hold.id : undefined;
    const isWhole = this.#state?.stage === 'held' && record !== undefined;
    if (id !== this.#holding?.id) this.#end(isWhole ? 'released' : 'broken');
    if (id === undefined || id === this.#state?.id) return;

    const timeout = setTimeout(() => this.#end('broken'), holdMsMax).unref();
    const holding = { id, releases: clients.map(holdReplies), abort: new AbortController(), timeout };
    this.#holding = holding;
    this.#state = { id, stage: 'ready' };

    const job = { parts: this.#parts, record: record!, signal: holding.abort.signal };
    withPrimarySession(job, (client) => markPoint(client, id)).then(
      (mark) => this.#holding === holding && this.#report({ id, stage: 'held', mark }),
      ({ message }: Error) => this.#holding === holding && this.#end('broken', message),
    );
  }

  onClient(link: Duplex): void {
    this.#holding?.releases.push(holdReplies(link));
  }

  #end(stage: 'released' | 'broken', problem?: string): void {
    const holding = this.#holding;
    if (holding === undefined) return;

    this.#holding = undefined;
    clearTimeout(holding.timeout);
    holding.abort.abort();

    for (const release of holding.releases) release();
    this.#report({ ...this.#state!, stage, problem });
  }

  #report(state: HoldState): void {
    this.#state = state;
    this.#parts.context.changed();
  }
}

/** Its readers pause and resume a link themselves, so the bytes are kept before they enter the stream. */
export function holdReplies(link: Duplex): () => void {
  const { push } = link;
  const held: unknown[] = [];

  link.push = (chunk) => {
    held.push(chunk);
    return false;
  };

  return () => {
    link.push = push;
    if (!link.destroyed) for (const chunk of held) link.push(chunk);
  };
}
