import { type Key, text } from '../../../../../foundation/base/index.ts';
import { labelOf } from '../keys.ts';
import { batchMsMax, eventMs, receiptMs } from '../limits.ts';
import type { Outcome } from '../messages.ts';
import {
  type Content,
  deleteOf,
  isEmpty,
  noContent,
  putOf,
  type StoredComponent,
  storedComponent,
  storedEvents,
  storedMessage,
} from '../storedValues.ts';
import type { ActivationHost } from './activationHost.ts';
import { Batch } from './batch.ts';
import { Commit, type CommitHost, type RecordWrite } from './commit.ts';
import type { Task } from './mailbox.ts';
import { Receipts } from './receipts.ts';
import type { Turn } from './turn.ts';

export interface WorkingCopyHost {
  readonly name: string;
  readonly key: Key;
  onCommitted(): void;
  /** A commit has failed, so the copy is invalid. */
  onStale(): void;
}

/**
 * The record of a component with the changes that are not committed yet. Handlers go on while one commit is in flight,
 * and their changes form the next.
 */
export class WorkingCopy implements CommitHost {
  readonly receipts: Receipts;
  isClosed = false;
  readonly #range: ActivationHost;
  readonly #owner: WorkingCopyHost;
  #content: Content;
  #version: number;
  #eventStamp: string | undefined;
  /** The time of its entry in the index of timers, as last sent. */
  #dueMs: number | undefined;
  #open: Batch | undefined;
  #inFlight: Batch | undefined;

  constructor(range: ActivationHost, owner: WorkingCopyHost, stored: StoredComponent | undefined, version: number) {
    this.#range = range;
    this.#owner = owner;
    this.#version = version;
    this.#content = stored?.content ?? noContent;
    this.#eventStamp = stored?.eventStamp;
    this.#dueMs = this.#content.timers[0]?.atMs;
    this.receipts = new Receipts(stored?.callers ?? []);
  }

  get content(): Content {
    return this.#content;
  }

  get isCommitted(): boolean {
    return this.#open === undefined && this.#inFlight === undefined;
  }

  get isFull(): boolean {
    return this.#open?.isFull ?? false;
  }

  /** Whether the open batch should wait for no further turn. */
  get isOverdue(): boolean {
    return this.#open !== undefined && this.#range.type.services.host.steadyMs() - this.#open.beganMs > batchMsMax;
  }

  /** The messages that are handled, but may still be in the store. */
  get takenMessages(): ReadonlySet<Key> {
    return new Set(this.#batches.flatMap(({ taken }) => taken));
  }

  /** Returns the outcome in a receipt's key that may not be in the store yet. */
  uncommittedReceipt(key: Key): Outcome | undefined {
    return this.#open?.receipts?.get(key) ?? this.#inFlight?.receipts?.get(key);
  }

  change(content: Content): void {
    this.#content = content;
    this.#batch.isWriting = true;
  }

  /** Adds the reads of a turn. They are checked even if it has failed, because its error may depend on them. */
  addReads({ work }: Turn): void {
    const batch = this.#batch;
    batch.turns++;
    if (work === undefined) return;

    for (const check of work.checks) batch.checks.push(check);
    for (const range of work.ranges) batch.ranges.push(range);
  }

  addEffects({ work, messages, events, effectBytes }: Turn): void {
    const batch = this.#batch;
    batch.isWriting = true;
    batch.bytes += effectBytes;

    for (const command of work?.commands ?? []) batch.write(command);
    for (const { lane, message } of messages)
      batch.write(putOf(lane + this.#range.nextStamp(), storedMessage, message));
    batch.messages.push(...messages);
    batch.events.push(...events);
  }

  takeMessage(key: Key): void {
    this.#batch.write(deleteOf(key));
    this.#batch.taken.push(key);
  }

  /** Deletes an entry of the index of timers unless it is this record's. An operator may have deleted the record. */
  dropStrayTimer(key: Key): void {
    if (this.#range.keys.timeOfDue(key) !== this.#dueMs) this.#batch.write(deleteOf(key));
  }

  /** Adds the outcome of a call that has no receipt yet. */
  conclude(task: Task, outcome: Outcome, hasEffect: boolean): void {
    const { keys, type } = this.#range;
    const needsReceipt = hasEffect || task.isRepeated;
    const batch = this.#batch;

    // The caller of a nested call cannot know whether it has run in another instance before.
    if (task.isNested) batch.checks.push({ key: keys.receipts + task.callId, version: 0 });

    // A later run of the caller's handler shares only an outcome with an effect. Any other may be different then.
    if (task.isNested && hasEffect) batch.writeReceipt(keys.receipts + task.callId, outcome);
    else if (needsReceipt) {
      const isInline = this.receipts.add(task.from, task.request, outcome, type.services.directory.logMs);
      if (!isInline) batch.writeReceipt(keys.receipts + task.id, outcome);
      batch.isWriting = true;
    }

    this.respond(task, outcome, needsReceipt);
  }

  /** Sends a response after the next commit. */
  respond(task: Task, outcome: Outcome, isFinal: boolean): void {
    this.#batch.bytes += outcome.text?.length ?? 0;
    this.#batch.responses.push({ task, outcome, isFinal });
  }

  afterCommit(run: () => void): void {
    this.#batch.onCommitted.push(run);
    this.flush();
  }

  /** Commits the open batch, unless one is in flight. */
  flush(): void {
    const batch = this.#open;
    if (batch === undefined || this.#inFlight !== undefined || this.isClosed) return;

    this.#open = undefined;
    this.#inFlight = batch;
    const written = batch.isWriting ? this.#writeRecord(batch) : undefined;

    const { checks, ranges, commands } = batch;
    checks.push(this.#range.fence, { key: this.#owner.key, version: this.#version });
    new Commit(this.#range.type.services.host, this, { kind: 'transaction', checks, ranges, commands }, written).send();
  }

  onCommitted(version: number, problem?: string): void {
    const { type, outbox, timers } = this.#range;
    const batch = this.#inFlight!;
    this.#inFlight = undefined;
    if (batch.isWriting) this.#version = version;
    if (problem !== undefined)
      type.onProblem(`a write of ${labelOf({ type: type.name, name: this.#owner.name })} has failed: ${problem}`);

    if (this.#dueMs !== undefined) timers.add(this.#dueMs);
    for (const { task, outcome, isFinal } of batch.responses) task.respond(type.services.exchange, outcome, isFinal);
    for (const { lane, message } of batch.messages) outbox.add(lane, message.to);
    for (const run of batch.onCommitted) run();
    this.#owner.onCommitted();
  }

  onDoubt(): void {
    for (const { task } of this.#inFlight?.responses ?? []) task.isInDoubt = true;
  }

  onFailed(refusal?: Outcome): void {
    const { type } = this.#range;
    const batch = this.#inFlight!;
    batch.isWriting = false;

    if (refusal?.kind === 'failed' && batch.responses.length > 1) {
      for (const { task } of batch.responses) task.mustCommitAlone = true;
    } else if (refusal !== undefined) {
      type.onProblem(`${labelOf({ type: type.name, name: this.#owner.name })} is not saved. ${refusal.text}`);
      for (const { task } of batch.responses.splice(0)) task.respond(type.services.exchange, refusal);
    }

    this.#owner.onStale();
  }

  /** Returns the tasks that have no response yet, in order. */
  close(): Task[] {
    this.isClosed = true;
    if (this.#inFlight?.isWriting) this.onDoubt();

    return this.#batches.flatMap(({ responses }) => responses.map(({ task }) => task));
  }

  get #batch(): Batch {
    return (this.#open ??= new Batch(this.#range.type.services.host.steadyMs()));
  }

  get #batches(): readonly Batch[] {
    return [this.#inFlight, this.#open].filter((batch) => batch !== undefined);
  }

  #writeRecord(batch: Batch): RecordWrite {
    const { name, key } = this.#owner;
    const stamp = this.#range.nextStamp();
    this.#writeDueTime(batch);
    if (batch.events.length > 0) this.#writeEvents(batch, stamp);

    const content = this.#content;
    const callers = this.receipts.prune(this.#range.type.services.directory.logMs);
    const stored: StoredComponent = { kind: 'component', name, stamp, eventStamp: this.#eventStamp, content, callers };

    // A component without content leaves its receipts behind for a while.
    batch.write(putOf(key, storedComponent, stored, isEmpty(content) ? receiptMs : undefined));
    return { key, stamp };
  }

  #writeDueTime(batch: Batch): void {
    const { keys } = this.#range;
    const { name } = this.#owner;
    const dueMs = this.#content.timers[0]?.atMs;
    if (dueMs === this.#dueMs) return;

    if (this.#dueMs !== undefined) batch.write(deleteOf(keys.due(this.#dueMs, name)));
    if (dueMs !== undefined) batch.write(putOf(keys.due(dueMs, name), text, name));
    this.#dueMs = dueMs;
  }

  #writeEvents(batch: Batch, stamp: string): void {
    const { name } = this.#owner;
    const stored = { kind: 'events', name, stamp, previous: this.#eventStamp, events: batch.events } as const;

    batch.write(putOf(this.#range.keys.eventsOf(name) + stamp, storedEvents, stored, eventMs));
    this.#eventStamp = stamp;
  }
}
