import type { Key } from '../../../foundation/base/index.ts';
import type { Answer } from '../../command/index.ts';
import { type Fetch, RemoteRun, type RunEnd, type ScriptRequest, type ScriptRunner } from '../../state/index.ts';
import { Preparation, type PreparationHost } from '../contention/preparation.ts';
import { ReservedKeys } from '../contention/reservedKeys.ts';
import { scriptConflictsMax } from '../limits.ts';
import type { ReplyBody } from '../storePort.ts';

const contested: ReplyBody = {
  kind: 'refused',
  blockedBy: 'locked',
  reason:
    'the keys of the script lie in several cells, and it could not commit in time. It was not executed: try again later',
};
const tooLarge: Answer = {
  kind: 'error',
  problem: 'tooLarge',
  text: 'the keys of the script lie in several cells, and it reads too much of them. Nothing was changed',
};

/** Executes a script whose keys lie in several cells: fetches their rows, runs it here, and commits its writes. */
export class SpanningScript {
  readonly #request: ScriptRequest;
  readonly #host: PreparationHost;
  readonly #runner: ScriptRunner;
  readonly #deadlineMs: number;
  readonly #done: (reply: ReplyBody) => void;
  readonly #preparation: Preparation;
  readonly #reserved: ReservedKeys;
  #conflicts = 0;

  constructor(
    host: PreparationHost,
    runner: ScriptRunner,
    request: ScriptRequest,
    deadlineMs: number,
    done: (reply: ReplyBody) => void,
  ) {
    this.#request = request;
    this.#host = host;
    this.#runner = runner;
    this.#deadlineMs = deadlineMs;
    this.#done = done;
    this.#preparation = new Preparation(host, deadlineMs, (reply) => this.#end(reply === 'late' ? contested : reply));
    this.#reserved = new ReservedKeys(host, this.#preparation, 'a script');
  }

  begin(keys: readonly Key[] = []): void {
    const run = new RemoteRun(this.#request, this.#host.level);
    this.#fetch(run, run.firstReads(keys));
  }

  #fetch(run: RemoteRun, reads: readonly Fetch[]): void {
    this.#preparation.askAll(reads, (answers) => {
      const isCurrent = answers.every((answer, i) => run.learn(reads[i]!, answer));
      if (run.isTooLarge) return this.#end({ kind: 'done', answer: tooLarge });
      if (isCurrent) this.#run(run);
      else this.#onConflict(run);
    });
  }

  #run(run: RemoteRun): void {
    const end = run.run(this.#runner);
    if (end.kind === 'later') this.#preparation.pause(() => this.#run(run));
    else if (end.kind === 'fetch') this.#fetch(run, end.reads);
    else this.#commit(run, end);
  }

  #commit(run: RemoteRun, { work, result }: RunEnd & { readonly kind: 'commit' }): void {
    const ran = { kind: 'done', answer: { kind: 'ran', result } } as const;
    if (work.checks.length === 0) return this.#end(ran);

    const renewals = work.commands.length === 0 ? [] : this.#reserved.renewals;
    const transaction = { kind: 'transaction', ...work, commands: [...renewals, ...work.commands] } as const;
    this.#host.ask(transaction, this.#deadlineMs, (reply) => {
      if (reply.kind !== 'done' || reply.answer.kind === 'error') this.#end(reply);
      else if (reply.answer.kind === 'conflict') this.#onConflict(run);
      else this.#end(ran);
    });
  }

  #onConflict({ keys }: RemoteRun): void {
    if (++this.#conflicts < scriptConflictsMax) this.begin(keys);
    else this.#reserved.reserve(keys, (reserved) => this.begin(reserved));
  }

  #end(reply: ReplyBody): void {
    this.#reserved.release();
    this.#done(reply);
  }
}
