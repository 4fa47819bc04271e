import type { ScriptRequest, ScriptRunner } from '../../state/index.ts';
import { inStoreEpoch, type PreparationHost } from '../contention/preparation.ts';
import { Turns } from '../contention/turns.ts';
import type { ReplyBody } from '../storePort.ts';
import { SpanningScript } from './spanningScript.ts';

/** The scripts over several cells of one peer. Those that name the same key take turns. */
export class SpanningScripts {
  readonly #host: PreparationHost;
  readonly #runner: ScriptRunner;
  readonly #turns: Turns;

  constructor(host: PreparationHost, runner: ScriptRunner) {
    this.#host = host;
    this.#runner = runner;
    this.#turns = new Turns(host);
  }

  add(
    request: ScriptRequest,
    deadlineMs: number,
    storeEpoch: number | undefined,
    done: (reply: ReplyBody) => void,
  ): void {
    const host = inStoreEpoch(this.#host, storeEpoch);
    const script = new SpanningScript(host, this.#runner, request, deadlineMs, (reply) => {
      this.#turns.end(request.keys);
      done(reply);
    });

    this.#turns.take(request.keys, () => script.begin());
  }
}
