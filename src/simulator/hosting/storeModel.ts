import { type Bytes, encode, type Range } from '../../foundation/base/index.ts';
import { MemoryStore, type VirtualProcess } from '../../sdk/virtualTime/index.ts';
import {
  type Answer,
  type Command,
  command as commandSchema,
  isRead,
  unnamedOperation,
} from '../../store/command/index.ts';
import type { RecordRef, Versioned } from '../../store/records/index.ts';
import type { Call, Reply } from '../../store/router/index.ts';
import type { ConsensusModel, Node } from './consensusModel.ts';
import { latencyMsMax, slowMsMax, stepMs } from './limits.ts';

/** A peer between its start and its crash. */
export interface Caller {
  readonly node: Node;
  readonly process: VirtualProcess;
}

type OnAnswer = (answer: Answer | undefined) => void;

/** One cell without its consensus. Its callers see delays, refusals and unknown outcomes. */
export class StoreModel {
  /** The share of the messages that are slow. */
  slowShare = 0;
  /** Called after each write. */
  onWrite: () => void = () => undefined;
  readonly #memory: MemoryStore;
  readonly #process: VirtualProcess;
  readonly #consensus: ConsensusModel;

  constructor(range: Range, process: VirtualProcess, consensus: ConsensusModel) {
    this.#memory = new MemoryStore(() => process.scheduler.nowMs, range);
    this.#process = process;
    this.#consensus = consensus;
  }

  /** For checks. It takes no time, and works without a majority. */
  read<T>({ key, codec }: RecordRef<T>): Versioned<T> | undefined {
    let found: Versioned<T> | undefined;
    this.#memory.execute(encode(commandSchema, { kind: 'get', key }), true, (answer) => {
      if (answer?.kind === 'value') found = { value: codec.decode(answer.value), version: answer.version };
    });

    return found;
  }

  /** Like the router, it waits for a leader until the timeout. What it has sent may be executed after that. */
  call(caller: Caller, { command, timeoutMs, tag }: Omit<Call, 'reply'>, done: (reply: Reply) => void): void {
    const refused: Reply = { kind: 'refused', tag, reason: 'no leader answers' };
    const unknown: Reply = { kind: 'unknown', tag, operation: unnamedOperation };
    let state: 'waiting' | 'sent' | 'ended' = 'waiting';

    const end = (reply: Reply): void => {
      if (state === 'ended') return;

      state = 'ended';
      cancelTimeout();
      done(reply);
    };
    const cancelTimeout = caller.process.after(timeoutMs, () =>
      end(state === 'sent' && !isRead(command) ? unknown : refused),
    );

    const onAnswer: OnAnswer = (answer) => {
      if (answer === undefined) return;

      caller.process.after(this.#delayMs(), () => {
        if (caller.node.isReachable) end({ kind: 'done', tag, answer });
      });
    };

    const send = (): void => {
      if (state === 'ended') return;

      if (caller.node.isReachable && this.#consensus.isAvailable) {
        state = 'sent';
        this.#process.after(this.#delayMs(), () => this.#execute(command, timeoutMs / 2, onAnswer));
      } else caller.process.after(stepMs, send);
    };

    // An unknown outcome stays unknown.
    if (command.kind !== 'resolve') send();
  }

  /** A watch without a change gets an empty answer after `waitMs`. */
  #execute(command: Command, waitMs: number, done: OnAnswer): void {
    if (!this.#consensus.isAvailable) return;

    let isAnswered = false;
    const onAnswer: OnAnswer = (answer) => {
      isAnswered = true;
      done(answer);
    };

    const encoded: Bytes = encode(commandSchema, command);
    this.#memory.execute(encoded, isRead(command), onAnswer);
    if (!isRead(command)) this.onWrite();
    if (isAnswered || command.kind !== 'changes') return;

    this.#process.after(waitMs, () => {
      this.#memory.cancel(onAnswer);
      if (!isAnswered) this.#execute({ ...command, waits: false }, waitMs, done);
    });
  }

  #delayMs(): number {
    const { random } = this.#process;

    return random.between(1, random.chance(this.slowShare) ? slowMsMax : latencyMsMax);
  }
}
