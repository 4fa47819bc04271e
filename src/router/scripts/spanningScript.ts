import type { Key } from '../../base/index.ts';
import type { Answer, Command, SimpleCommand } from '../../command/index.ts';
import {
  type Fetch,
  keyBytesMax,
  RemoteRun,
  type RunEnd,
  type ScriptRequest,
  type ScriptRunner,
} from '../../state/index.ts';
import { scriptConflictsMax, scriptKeysReservedMax, scriptLeaseMs, tryPauseMs } from '../limits.ts';
import type { Reply, ReplyBody } from '../storePort.ts';
import type { TransactionsHost } from '../transactions/fanOut.ts';

/** Here `ask` takes commands over several cells too. */
export type ScriptHost = Pick<TransactionsHost, 'level' | 'nowMs' | 'logMs' | 'after' | 'fraction' | 'newId' | 'ask'>;

const contested =
  'the keys of the script lie in several cells, and it could not commit in time. It was not executed: try again later';
const tooLarge: Answer = {
  kind: 'error',
  problem: 'tooLarge',
  text: 'the keys of the script lie in several cells, and it reads too much of them. Nothing was changed',
};

/** Executes a script whose keys lie in several cells: fetches their rows, runs it here, and commits its writes. */
export class SpanningScript {
  readonly request: ScriptRequest;
  readonly #host: ScriptHost;
  readonly #runner: ScriptRunner;
  readonly #deadlineMs: number;
  readonly #done: (reply: ReplyBody) => void;
  /** Its age among holders of reservations. It is kept over all attempts, so that the script wins in the end. */
  readonly #sinceMs: number;
  #conflicts = 0;
  #holder = '';
  #reserved: readonly Key[] = [];

  constructor(
    host: ScriptHost,
    runner: ScriptRunner,
    request: ScriptRequest,
    deadlineMs: number,
    done: (reply: ReplyBody) => void,
  ) {
    this.request = request;
    this.#host = host;
    this.#runner = runner;
    this.#deadlineMs = deadlineMs;
    this.#done = done;
    this.#sinceMs = host.logMs;
  }

  begin(keys: readonly Key[] = []): void {
    const run = new RemoteRun(this.request, this.#host.level);
    this.#fetch(run, run.firstReads(keys));
  }

  #fetch(run: RemoteRun, reads: readonly Fetch[]): void {
    this.#askAll(reads, (answers) => {
      const isCurrent = answers.every((answer, i) => run.learn(reads[i]!, answer));
      if (run.isTooLarge) return this.#end({ kind: 'done', answer: tooLarge });
      if (isCurrent) this.#run(run);
      else this.#onConflict(run);
    });
  }

  #run(run: RemoteRun): void {
    const end = run.run(this.#runner);
    if (end.kind === 'later') this.#pause(() => this.#run(run));
    else if (end.kind === 'fetch') this.#fetch(run, end.reads);
    else this.#commit(run, end);
  }

  #commit(run: RemoteRun, { work, result }: RunEnd & { readonly kind: 'commit' }): void {
    const ran = { kind: 'done', answer: { kind: 'ran', result } } as const;
    if (work.checks.length === 0) return this.#end(ran);

    // These let the writes pass the script's own reservations.
    const renewals = work.commands.length === 0 ? [] : this.#reserved.map((key) => this.#renewal(key));
    const transaction = { kind: 'transaction', ...work, commands: [...renewals, ...work.commands] } as const;
    this.#host.ask(transaction, this.#deadlineMs, (reply) => {
      if (reply.kind !== 'done' || reply.answer.kind === 'error') this.#end(reply);
      else if (reply.answer.kind === 'conflict') this.#onConflict(run);
      else this.#end(ran);
    });
  }

  #renewal(key: Key): SimpleCommand & { readonly kind: 'renew' } {
    return { kind: 'renew', key, holder: this.#holder, isExclusive: true, leaseMs: scriptLeaseMs };
  }

  #onConflict({ keys }: RemoteRun): void {
    if (++this.#conflicts < scriptConflictsMax) return this.begin(keys);
    this.#reserveAll(keys.filter(({ length }) => length <= keyBytesMax).slice(0, scriptKeysReservedMax));
  }

  #reserveAll(keys: readonly Key[]): void {
    this.#release();
    this.#holder = this.#host.newId();
    this.#reserved = keys;
    this.#reserve(keys);
  }

  /** Wait-die: the script keeps its keys while it waits for younger holders, and releases them for an older one. */
  #reserve(keys: readonly Key[]): void {
    const own = { kind: 'reserve', label: 'a script', sinceMs: this.#sinceMs } as const;
    this.#askAll(
      keys.map((key) => ({ ...this.#renewal(key), ...own })),
      (answers) => {
        const obstacles = answers.map((answer) => (answer.kind === 'reserved' ? answer.obstacle : undefined));
        const all = this.#reserved;
        const refused = keys.filter((_, i) => obstacles[i] !== undefined);
        if (refused.length === 0) return this.begin(all);
        if (obstacles.every((one) => one === undefined || one.sinceMs > this.#sinceMs))
          return this.#pause(() => this.#reserve(refused));

        this.#release();
        this.#pause(() => this.#reserveAll(all));
      },
    );
  }

  /** A release that is lost is made up for by the end of the lease. */
  #release(): void {
    const untilMs = this.#host.nowMs + scriptLeaseMs;
    for (const key of this.#reserved) this.#host.ask({ kind: 'release', key, holder: this.#holder }, untilMs, () => {});
    this.#reserved = [];
  }

  #pause(then: () => void): void {
    if (this.#host.nowMs >= this.#deadlineMs) return this.#giveUp();
    this.#host.after(tryPauseMs * (0.5 + this.#host.fraction()), then);
  }

  /** None of these commands is the commit, so after any failure the script counts as not executed. */
  #askAll(commands: readonly Command[], then: (answers: readonly Answer[]) => void): void {
    if (this.#host.nowMs >= this.#deadlineMs) return this.#giveUp();
    if (commands.length === 0) return then([]);

    const answers: Answer[] = [];
    let left = commands.length;
    let failure: Reply | undefined;
    for (const [i, command] of commands.entries()) {
      this.#host.ask(command, this.#deadlineMs, (reply) => {
        if (reply.kind === 'done' && reply.answer.kind !== 'error') answers[i] = reply.answer;
        else failure = reply;
        if (--left > 0) return;
        if (failure === undefined) then(answers);
        else if (failure.kind === 'unknown') this.#giveUp();
        else this.#end(failure);
      });
    }
  }

  #giveUp(): void {
    this.#end({ kind: 'refused', reason: contested, blockedBy: 'locked' });
  }

  #end(reply: ReplyBody): void {
    this.#release();
    this.#done(reply);
  }
}
