import type { ScriptRequest, ScriptRunner } from '../../state/index.ts';
import type { PreparationHost } from '../contention/preparation.ts';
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

  add(request: ScriptRequest, deadlineMs: number, done: (reply: ReplyBody) => void): void {
    const script = new SpanningScript(this.#host, this.#runner, request, deadlineMs, (reply) => {
      this.#turns.end(request.keys);
      done(reply);
    });

    this.#turns.take(request.keys, () => script.begin());
  }
}
