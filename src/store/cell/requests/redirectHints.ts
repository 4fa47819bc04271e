import { type Bytes, bytesEqual } from '../../../foundation/base/index.ts';
import type { Address, Clock } from '../../../foundation/world/index.ts';
import { movedResult, type RequestMessage } from '../../command/index.ts';
import { signpostsMax, strayMs, straysMax } from '../limits.ts';

interface Sign {
  readonly version: number;
  readonly bytes: Bytes;
  readonly sinceMs: number;
}

/**
 * Sends callers that came to the wrong cell the hints of cells led here, faster than the overlay would: those that
 * changed recently, and those that get a leader here shortly after.
 */
export class RedirectHints {
  readonly #clock: Clock;
  readonly #send: (to: Address, message: RequestMessage) => void;
  readonly #signs = new Map<string, Sign>();
  /** Callers that came to the wrong cell, and when. */
  readonly #strays = new Map<Address, number>();

  constructor(clock: Clock, send: (to: Address, message: RequestMessage) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** A leader of this peer published a hint. */
  published(cell: string, version: number, bytes: Bytes): void {
    const now = this.#clock.monotonicMs();
    this.#signs.delete(cell);
    this.#signs.set(cell, { version, bytes, sinceMs: now });

    const [oldest] = this.#signs.keys();
    if (this.#signs.size > signpostsMax) this.#signs.delete(oldest!);
    for (const [stray, atMs] of this.#strays) {
      if (now - atMs > strayMs) this.#strays.delete(stray);
      else this.#send(stray, { kind: 'cells', cell, hints: [{ version, bytes }] });
    }
  }

  /** A caller was answered, perhaps that it came to the wrong cell. */
  answered(to: Address, message: RequestMessage): void {
    if (!saysMoved(message)) return;

    const now = this.#clock.monotonicMs();
    if (this.#strays.size < straysMax) this.#strays.set(to, now);

    const hints = [...this.#signs.values()].filter(({ sinceMs }) => now - sinceMs <= strayMs);
    if (hints.length === 0) return;

    this.#send(to, {
      kind: 'cells',
      cell: message.cell,
      hints: hints.map(({ version, bytes }) => ({ version, bytes })),
    });
  }
}

function saysMoved(message: RequestMessage): boolean {
  switch (message.kind) {
    case 'results':
      return message.results.some(({ result }) => bytesEqual(result, movedResult));
    case 'answers':
      return message.answers.some(({ result }) => bytesEqual(result, movedResult));
    default:
      return false;
  }
}
