import { firstShare } from './limits.ts';
import type { QueueDetector } from './queueDetector.ts';
import type { ShareSearch } from './shareSearch.ts';

/** The unanswered requests of one client, either of the queued kinds or of the others. */
export class Flow {
  readonly client: string;
  /** The search that sets its share; undefined: the share is `pacedShare`. */
  readonly search: ShareSearch | undefined;
  /** Oldest first. */
  readonly waiting: Ticket[] = [];
  sent = 0;
  responses = 0;
  pacedShare = firstShare;
  /** When the share was doubled, or a request has found the flow empty. */
  doubledMs: number;

  constructor(client: string, search: ShareSearch | undefined, nowMs: number) {
    this.client = client;
    this.search = search;
    this.doubledMs = nowMs;
  }

  get size(): number {
    return this.sent + this.waiting.length;
  }
}

/** A request on its way through the fair shares. */
export class Ticket {
  readonly number: number;
  readonly kind: QueueDetector;
  flow: Flow;
  /** `sent`: its body is under way. `delivered`: the instance has all of it. */
  state: 'waiting' | 'sent' | 'delivered' | 'refused' | 'ended' = 'waiting';
  /** Called when a request that had to wait is sent or refused. It must not call the shares. */
  onDecided: (() => void) | undefined;
  /** When it was sent, and later when it was delivered. */
  sinceMs = 0;
  /** At its delivery: the unanswered requests of its kind, and the responses of its kind and of its flow. */
  ahead = 0;
  kindResponses = 0;
  flowResponses = 0;
  /** The same for all kinds together. */
  overallAhead = 0;
  overallResponses = 0;
  /** Its client has left, but the instance may still work on it. */
  isAbandoned = false;
  trialOf: ShareSearch | undefined;

  constructor(number: number, kind: QueueDetector, flow: Flow) {
    this.number = number;
    this.kind = kind;
    this.flow = flow;
  }
}
