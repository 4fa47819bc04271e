import type { Key } from '../../../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../../../store/command/index.ts';
import type { Refusal } from '../../appHost.ts';
import type { CallableHost } from '../callableHost.ts';
import { refusedMsMax, storeRetryMs } from '../limits.ts';
import { failed, type Outcome } from '../messages.ts';
import { decoded, storedComponent } from '../storedValues.ts';

export interface CommitHost {
  /** The outcome is no longer needed. */
  readonly isClosed: boolean;
  /** `problem`: a write of the program has failed alone, because its key holds another type. */
  onCommitted(version: number, problem?: string): void;
  /** An attempt may have taken effect. */
  onDoubt(): void;
  /** Without `refusal` a check has failed. */
  onFailed(refusal?: Outcome): void;
}

/** The write of a component's record, by which a commit is recognized afterwards. */
export interface RecordWrite {
  readonly key: Key;
  readonly stamp: string;
}

/** Sends a transaction until its outcome is known. It checks the record that it writes, so only one copy succeeds. */
export class Commit {
  readonly #host: CallableHost;
  readonly #owner: CommitHost;
  readonly #command: Command;
  readonly #written: RecordWrite | undefined;
  #refusedMs: number | undefined;
  #isInDoubt = false;

  constructor(host: CallableHost, owner: CommitHost, command: Command, written: RecordWrite | undefined) {
    this.#host = host;
    this.#owner = owner;
    this.#command = command;
    this.#written = written;
  }

  send(): void {
    this.#host.call(this.#command, (answer, refusal) => {
      if (this.#owner.isClosed) return;

      if (answer !== undefined) this.#onAnswer(answer);
      else this.#onSilence(refusal);
    });
  }

  #onAnswer(answer: Answer): void {
    if (answer.kind === 'executed')
      return this.#owner.onCommitted(answer.version, answer.answers.find((one) => one.kind === 'error')?.text);
    if (this.#isInDoubt) return this.#lookForRecord(this.#written!);
    if (answer.kind !== 'error') return this.#owner.onFailed();

    const kind = answer.problem === 'tooLarge' ? 'tooLarge' : 'invalid';
    this.#owner.onFailed(failed(kind, textOfRefusal(answer.text)));
  }

  #onSilence(refusal: Refusal | undefined): void {
    if (refusal === undefined && this.#written !== undefined) {
      this.#isInDoubt = true;
      this.#owner.onDoubt();
    }

    if (refusal !== undefined && !this.#isInDoubt) {
      const text = textOfRefusal(refusal.reason);
      this.#refusedMs ??= this.#host.steadyMs();
      if (refusal.isDenied) return this.#owner.onFailed(failed('invalid', text));
      if (this.#host.steadyMs() - this.#refusedMs > refusedMsMax)
        return this.#owner.onFailed({ kind: 'redirected', text });
    }

    this.#retry(() => this.send());
  }

  /** The conflict may be with an earlier copy of this commit. */
  #lookForRecord(written: RecordWrite): void {
    this.#host.call({ kind: 'get', key: written.key }, (answer) => {
      if (this.#owner.isClosed) return;
      if (answer === undefined) return this.#retry(() => this.#lookForRecord(written));

      const isCommitted = answer.kind === 'value' && decoded(storedComponent, answer.value)?.stamp === written.stamp;
      if (isCommitted) this.#owner.onCommitted(answer.version);
      else this.#owner.onFailed();
    });
  }

  #retry(run: () => void): void {
    this.#host.after(storeRetryMs, () => {
      if (!this.#owner.isClosed) run();
    });
  }
}

function textOfRefusal(reason: string): string {
  return `The store refuses the commit: ${reason}.`;
}
