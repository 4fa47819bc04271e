import { setTimeout as pause } from 'node:timers/promises';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { Exit } from '../core/exit.ts';
import { deployPollMs, responseMsMax, silenceMsMax, slowResponseMsMax } from '../core/limits.ts';
import { candidates, fetchFirst, lastAnswering, type PeerFlags } from './httpClient.ts';
import { hasTimedOut, unreachable } from './silence.ts';

/** The statuses of a busy or starting peer, and of a proxy in front of one. */
const busyStatuses = [502, 503, 504];

/** Reads reports for a command that waits. It keeps asking peers that are overloaded or restart. */
export class PatientReader {
  readonly #flags: PeerFlags;
  readonly #ongoing: string | undefined;
  readonly #patienceMs: number;
  #timeoutMs = responseMsMax;
  #hasWarned = false;

  /** `ongoing`: the work that the peers have accepted, such as `The rollout of v2`; undefined before there is any. */
  constructor(flags: PeerFlags, ongoing?: string, patienceMs = silenceMsMax) {
    this.#flags = flags;
    this.#ongoing = ongoing;
    this.#patienceMs = patienceMs;
  }

  /** Throws an `Exit` if a peer refuses the request, or with code 3 if none answers for too long. `missing`: the result if the peer lacks that route. */
  async read<T>(path: string, missing?: T): Promise<T> {
    const state = this.#ongoing ? `${this.#ongoing} continues without this command.` : 'Nothing was changed so far.';

    for (const endMs = performance.now() + this.#patienceMs; performance.now() < endMs; await pause(deployPollMs)) {
      const text = await this.#tryToRead(path, missing);
      if (text !== undefined) return JSON.parse(text) as T;

      if (!this.#hasWarned) console.error(`Waiting for a peer that is busy or restarts. ${state}`);
      this.#hasWarned = true;
      this.#timeoutMs = Math.min(2 * this.#timeoutMs, slowResponseMsMax);
    }

    throw new Exit(
      3,
      `No peer has answered for ${this.#patienceMs / 1_000} s. ${state} See selfman status and selfman apps.`,
    );
  }

  /** Returns undefined if another attempt may succeed. */
  async #tryToRead(path: string, missing: unknown): Promise<string | undefined> {
    const { http, data } = this.#flags;
    const urls = candidates(http, data).sort((a, b) => Number(b === lastAnswering()) - Number(a === lastAnswering()));
    const response = await fetchFirst(urls, path, 'GET', undefined, undefined, this.#timeoutMs);

    const isAbsent = response === undefined && !urls.some(hasTimedOut);
    if (isAbsent && this.#ongoing === undefined) throw new Exit(3, unreachable(urls, data));
    if (response === undefined) return undefined;
    if (response.status === 404 && missing !== undefined) return JSON.stringify(missing);
    if (!response.ok && !busyStatuses.includes(response.status)) throw new Exit(1, await refusalIn(response));

    // The peer may stop or stall in the middle of its response.
    const text = await response.text().catch(() => undefined);
    return response.ok ? text : undefined;
  }
}
