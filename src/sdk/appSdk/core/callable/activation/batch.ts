import type { Key } from '../../../../../foundation/base/index.ts';
import type { SimpleCommand, Work } from '../../../../../store/command/index.ts';
import { batchBytesMax, batchTasksMax, receiptMs } from '../limits.ts';
import { type Outcome, outcome as outcomeSchema } from '../messages.ts';
import { putOf, type StoredEvent } from '../storedValues.ts';
import type { Task } from './mailbox.ts';
import type { OutgoingMessage } from './turn.ts';

export interface HeldResponse {
  readonly task: Task;
  readonly outcome: Outcome;
  readonly isFinal: boolean;
}

/** The turns of a component that are committed together. */
export class Batch {
  readonly beganMs: number;
  readonly checks: Work['checks'][number][] = [];
  readonly ranges: Work['ranges'][number][] = [];
  readonly commands: SimpleCommand[] = [];
  readonly messages: OutgoingMessage[] = [];
  readonly events: StoredEvent[] = [];
  /** The keys of the messages that it has handled. */
  readonly taken: Key[] = [];
  /** They leave after the commit (CALL-1). */
  readonly responses: HeldResponse[] = [];
  readonly onCommitted: (() => void)[] = [];
  /** Otherwise the commit only checks that the component is current. */
  isWriting = false;
  /** The receipts with keys of their own. */
  receipts: Map<Key, Outcome> | undefined;
  turns = 0;
  bytes = 0;

  constructor(beganMs: number) {
    this.beganMs = beganMs;
  }

  get isFull(): boolean {
    if (this.responses[0]?.task.mustCommitAlone) return true;
    return Math.max(this.turns, this.responses.length) >= batchTasksMax || this.bytes >= batchBytesMax;
  }

  writeReceipt(key: Key, outcome: Outcome): void {
    this.receipts ??= new Map();
    this.receipts.set(key, outcome);
    this.write(putOf(key, outcomeSchema, outcome, receiptMs));
  }

  write(command: SimpleCommand): void {
    this.commands.push(command);
    this.isWriting = true;
  }
}
