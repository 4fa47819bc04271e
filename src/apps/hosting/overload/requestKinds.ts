import { kindIdleMs, kindLengthMax, kindsMax } from './limits.ts';
import { QueueDetector } from './queueDetector.ts';

/** Up to three segments, and up to the first one with a digit, which is probably an ID. `/v1` is none. */
const kindPattern = new RegExp(`^(?:/(?:v\\d|[^/?\\d]{1,${kindLengthMax}})(?=[/?]|$)){0,3}`);

/** Groups requests by method and path, so that a slow path is not taken for a queue before the fast ones. */
export class RequestKinds {
  readonly #detectors = new Map<string, QueueDetector>();
  readonly #overflow = new QueueDetector();
  #sweptMs = 0;

  detectorOf(method: string, target: string, nowMs: number): QueueDetector {
    if (nowMs - this.#sweptMs > kindIdleMs) this.#sweep(nowMs);

    const kind = method + kindPattern.exec(target)![0];
    const detector = this.#detectors.get(kind) ?? this.#add(kind);
    detector.usedMs = nowMs;
    return detector;
  }

  /** LOAD-3: further kinds share one detector. */
  #add(kind: string): QueueDetector {
    if (this.#detectors.size >= kindsMax) return this.#overflow;

    const detector = new QueueDetector();
    this.#detectors.set(kind, detector);
    return detector;
  }

  #sweep(nowMs: number): void {
    this.#sweptMs = nowMs;
    for (const [kind, { usedMs }] of this.#detectors) if (nowMs - usedMs > kindIdleMs) this.#detectors.delete(kind);
  }
}
