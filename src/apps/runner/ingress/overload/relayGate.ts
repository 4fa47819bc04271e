import type { IncomingHttpHeaders } from 'node:http';
import { RemoteRefusals } from '../../../hosting/index.ts';
import type { Outcome } from '../backend.ts';
import type { RequestOutcomes } from '../requestOutcomes.ts';
import type { RequestTracker } from '../requestTracker.ts';
import { isOver } from '../response.ts';
import {
  connectingMax,
  lineLengthMax,
  promptStreamsMax,
  refusalPauseMs,
  sharedStreamsMax,
  shareRetryMs,
  streamGrowthMs,
} from './limits.ts';
import type { Passage, Send } from './passage.ts';
import { type Refusal, type Refusals, refusalHeader } from './refusals.ts';

/** The requests of one client. It exists while there are some. */
interface Line {
  open: number;
  /** The requests that are sent, or wait for a stream. */
  sent: number;
  /** A request above this number of sent ones needs a new stream. */
  sentMax: number;
  connecting: number;
  readonly waiting: Set<() => void>;
}

/**
 * Protects the way to another peer, which all applications share. One client cannot fill the queue for new streams,
 * and the requests that the peer would refuse are refused here.
 */
export class RelayGate {
  readonly #tracker: RequestTracker;
  readonly #refusals: Refusals;
  readonly #outcomes: RequestOutcomes;
  readonly #lines = new Map<string, Line>();
  readonly #remoteRefusals = new RemoteRefusals();

  /** `tracker`: that of the remote target, where waiting requests count as in flight. */
  constructor(tracker: RequestTracker, refusals: Refusals, outcomes: RequestOutcomes) {
    this.#tracker = tracker;
    this.#refusals = refusals;
    this.#outcomes = outcomes;
  }

  async pass(passage: Passage, send: Send): Promise<Outcome> {
    const { client, response } = passage;
    const line = this.#lines.get(client) ?? {
      open: 0,
      sent: 0,
      sentMax: promptStreamsMax,
      connecting: 0,
      waiting: new Set(),
    };
    if (line.waiting.size >= lineLengthMax) return this.#refuse(passage, 'share', shareRetryMs);
    if (line.waiting.size > 0 && !this.#admit(passage, line.sent + line.waiting.size)) return 'done';

    this.#lines.set(client, line);
    line.open++;

    let hasTurn = line.connecting < connectingMax;
    if (hasTurn) line.connecting++;
    else hasTurn = await this.#waitForTurn(line, passage);

    const isSent = !isOver(response) && this.#admit(passage, line.sent);
    if (isSent) line.sent++;

    const pauseMs = pauseAfter(line, isSent);
    line.sentMax = Math.max(line.sentMax, line.sent);

    const endTurn = (): void => {
      if (hasTurn && pauseMs > 0) setTimeout(passTurnOn, pauseMs, line);
      else if (hasTurn) passTurnOn(line);
      hasTurn = false;
    };
    passage.isOfBusyClient = line.open > sharedStreamsMax;
    passage.onConnected = endTurn;
    passage.onResponse = (headers) => this.#learn(client, line, headers);

    try {
      return isSent ? await send(passage) : 'done';
    } finally {
      endTurn();
      if (isSent) line.sent--;

      line.open--;
      if (line.open === 0) this.#lines.delete(client);
    }
  }

  /** Returns false if it has refused the request. `ahead`: the requests of its client that come before it. */
  #admit(passage: Passage, ahead: number): boolean {
    const nowMs = performance.now();
    const limit = this.#remoteRefusals.exceededBy(passage.client, ahead, nowMs);
    if (limit === undefined) return true;

    this.#refuse(passage, limit.reason, limit.untilMs - nowMs);
    return false;
  }

  #refuse({ route, response }: Passage, reason: Refusal['reason'], waitMs: number): Outcome {
    if (reason === 'share') this.#outcomes.onShed(route);
    this.#refusals.countRepeated(route, reason);
    this.#refusals.sendTooMany(response, reason, waitMs);
    return 'done';
  }

  #learn(client: string, { sent }: Line, headers: IncomingHttpHeaders): void {
    const reason = headers[refusalHeader];
    if (reason !== 'share' && reason !== 'slow') return;

    const untilMs = performance.now() + 1_000 * Number(headers['retry-after']);
    this.#remoteRefusals.learn(client, reason, sent - 1, untilMs);
  }

  /** Resolves with false if the client leaves first. */
  async #waitForTurn({ waiting }: Line, { response }: Passage): Promise<boolean> {
    this.#tracker.inFlight++;

    const hasTurn = await new Promise<boolean>((resolve) => {
      const onTurn = (): void => resolve(true);
      waiting.add(onTurn);
      response.once('close', () => {
        waiting.delete(onTurn);
        resolve(false);
      });
    });

    this.#tracker.inFlight--;
    return hasTurn;
  }
}

/** Thousands of new streams or refusals at once would stall the ingress, so such a request keeps its turn for a while. */
function pauseAfter({ sent, sentMax, waiting }: Line, isSent: boolean): number {
  if (!isSent) return waiting.size > 0 ? refusalPauseMs : 0;

  return sent > sentMax ? (connectingMax * streamGrowthMs) / sent : 0;
}

function passTurnOn(line: Line): void {
  const [onTurn] = line.waiting;
  if (onTurn === undefined) {
    line.connecting--;
    return;
  }

  line.waiting.delete(onTurn);
  onTurn();
}
