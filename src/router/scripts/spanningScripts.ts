import type { Key } from '../../base/index.ts';
import type { ScriptRequest, ScriptRunner } from '../../state/index.ts';
import { scriptsRunningMax } from '../limits.ts';
import type { ReplyBody } from '../storePort.ts';
import { type ScriptHost, SpanningScript } from './spanningScript.ts';

/** The scripts over several cells of one peer. Those that name the same key would conflict, so they take turns. */
export class SpanningScripts {
  readonly #host: ScriptHost;
  readonly #runner: ScriptRunner;
  #waiting: SpanningScript[] = [];
  readonly #taken = new Set<Key>();
  #running = 0;

  constructor(host: ScriptHost, runner: ScriptRunner) {
    this.#host = host;
    this.#runner = runner;
  }

  add(request: ScriptRequest, deadlineMs: number, done: (reply: ReplyBody) => void): void {
    const onEnd = (reply: ReplyBody): void => {
      this.#running--;
      for (const key of request.keys) this.#taken.delete(key);
      done(reply);
      // A script may end as it begins, and the stack must not grow with the queue.
      if (this.#waiting.length > 0) this.#host.after(0, () => this.#startWaiting());
    };
    const script = new SpanningScript(this.#host, this.#runner, request, deadlineMs, onEnd);
    if (this.#waiting.some((other) => other.request.keys[0] === request.keys[0])) this.#waiting.push(script);
    else this.#offer(script);
  }

  #startWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const script of waiting) this.#offer(script);
  }

  #offer(script: SpanningScript): void {
    const { keys } = script.request;
    if (this.#running >= scriptsRunningMax || keys.some((key) => this.#taken.has(key))) {
      this.#waiting.push(script);
      return;
    }

    this.#running++;
    for (const key of keys) this.#taken.add(key);
    script.begin();
  }
}
