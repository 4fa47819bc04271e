import type { Assignment } from '../../../apps/hosting/index.ts';
import { encode, type Range } from '../../../foundation/base/index.ts';
import { MemoryStore, type VirtualProcess } from '../../../sdk/virtualTime/index.ts';
import type { PinnedSnapshot } from '../../../store/cell/index.ts';
import {
  type Answer,
  type Command,
  command as commandSchema,
  isRead,
  unnamedOperation,
} from '../../../store/command/index.ts';
import type { RecordFamily, RecordRef } from '../../../store/records/index.ts';
import type { Call, Reply } from '../../../store/router/index.ts';
import { latencyMsMax, slowMsMax, stepMs } from '../limits.ts';
import { ChangeFeed, type KeyChange } from './changeFeed.ts';
import { ChangeReplay } from './changeReplay.ts';
import type { ConsensusModel, Node } from './consensusModel.ts';

/** A peer between its start and its crash, or an instance on it. */
export interface Caller {
  readonly node: Node;
  readonly process: VirtualProcess;
  readonly instance?: Assignment;
}

/** A command on its way to the store. */
export interface Message {
  readonly caller: Caller;
  readonly command: Command;
  readonly storeEpoch: number | undefined;
  /** When the caller has issued it, on the monotonic clock. */
  readonly sentMs: number;
}

/** A command that the store has executed. */
export interface Write extends Message {
  readonly changes: readonly KeyChange[];
}

/** Takes the place of the network for one write. `execute` returns a function that sends the reply. */
export type Delivery = (execute: () => () => void) => void;

type OnAnswer = (answer: Answer | undefined) => void;

/** One cell without its consensus. Its callers see delays, refusals and unknown outcomes. */
export class StoreModel {
  /** The share of the messages that are slow. */
  slowShare = 0;
  /** Returns undefined for a write that travels as usual. */
  intercept: (message: Message) => Delivery | undefined = () => undefined;
  readonly changes = new ChangeReplay();
  readonly #range: Range;
  readonly #memory: MemoryStore;
  readonly #feed: ChangeFeed;
  readonly #process: VirtualProcess;
  readonly #consensus: ConsensusModel;
  readonly #watchers: ((write: Write) => void)[] = [];

  constructor(range: Range, process: VirtualProcess, consensus: ConsensusModel) {
    this.#range = range;
    this.#memory = new MemoryStore(() => process.scheduler.nowMs, range, this.changes.log);
    this.#feed = new ChangeFeed(this.#memory, range);
    this.#process = process;
    this.#consensus = consensus;

    // So its change log has a place before the first real write.
    this.#memory.execute(encode(commandSchema, { kind: 'delete', keys: [range.from] }), false, () => undefined);
  }

  /** Calls `onWrite` after each write that has changed a key. */
  watch(onWrite: (write: Write) => void): void {
    this.#watchers.push(onWrite);
  }

  /** For checks. It takes no time, and works without a majority. */
  read<T>({ key, codec }: RecordRef<T>): T | undefined {
    return this.#feed.valueOf(key, codec);
  }

  list<T>(family: RecordFamily<T>): readonly T[] {
    return this.#feed.keysIn(family.range).map((key) => this.#feed.valueOf(key, family.codec)!);
  }

  /** Returns the present keys as one page for a backup. They are all plain, and have no expiries. */
  pin(cell: string): PinnedSnapshot {
    const logPlace = this.changes.place;
    const at = { cell, ...this.#range, epoch: 1, index: logPlace?.index ?? 0, timeMs: Date.now() };
    const rows = this.#feed.entries().map(([key, value]) => ({ key, kind: 'plain', value }));
    const page = { rows, stagingKeys: [], more: false };

    return { at, logPlace, read: () => page, close: () => undefined } as unknown as PinnedSnapshot;
  }

  /** Like the router, it waits for a leader until the timeout. What it has sent may be executed after that. */
  call(
    caller: Caller,
    { command, timeoutMs, tag, storeEpoch }: Pick<Call, 'command' | 'timeoutMs' | 'tag' | 'storeEpoch'>,
    done: (reply: Reply) => void,
  ): void {
    const refused: Reply = { kind: 'refused', tag, reason: 'no leader answers' };
    const unknown: Reply = { kind: 'unknown', tag, operation: unnamedOperation };
    const message = { caller, command, storeEpoch, sentMs: this.#process.scheduler.elapsedMs };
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
        this.#process.after(this.#delayMs(), () => this.#arrive(message, timeoutMs / 2, onAnswer));
      } else caller.process.after(stepMs, send);
    };

    // An unknown outcome stays unknown.
    if (command.kind !== 'resolve') send();
  }

  /** A watch without a change gets an empty answer after `waitMs`. */
  #arrive(message: Message, waitMs: number, done: OnAnswer): void {
    const { command } = message;
    if (!this.#consensus.isAvailable) return;

    if (command.kind === 'changes') {
      const endWait = this.#feed.read(command, done);
      if (endWait !== undefined) this.#process.after(waitMs, () => this.#consensus.isAvailable && endWait());
    } else if (isRead(command)) this.#memory.execute(encode(commandSchema, command), true, done);
    else {
      const deliver: Delivery = this.intercept(message) ?? ((execute) => execute()());
      deliver(() => this.#write(message, done));
    }
  }

  /** Returns a function that sends the reply. */
  #write(message: Message, done: OnAnswer): () => void {
    let answer: Answer | undefined;
    const onAnswer: OnAnswer = (given) => {
      answer = given;
    };
    this.#memory.execute(encode(commandSchema, message.command), false, onAnswer, message.storeEpoch);

    const changes = this.#feed.update();
    if (changes.length > 0) for (const onWrite of this.#watchers) onWrite({ ...message, changes });

    return () => done(answer);
  }

  #delayMs(): number {
    const { random } = this.#process;

    return random.between(1, random.chance(this.slowShare) ? slowMsMax : latencyMsMax);
  }
}
