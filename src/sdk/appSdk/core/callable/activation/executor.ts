import { failure, type Key, prefixRange, type Result, success } from '../../../../../foundation/base/index.ts';
import type { Answer, Command, RowAnswer } from '../../../../../store/command/index.ts';
import { textOfThrown } from '../../loopPass.ts';
import { CallError, checkSize } from '../callError.ts';
import { type Address, labelOf, readPage } from '../keys.ts';
import { callMs, failuresBeforeAlert, receiptsMax, storeRetryMs, valueBytesMax } from '../limits.ts';
import { failed, type Outcome, outcome as outcomeSchema } from '../messages.ts';
import { decoded, noContent, storedMessage, type Timer } from '../storedValues.ts';
import { pauseAfter } from '../ticker.ts';
import type { ActivationHost } from './activationHost.ts';
import type { LiveComponent } from './liveComponent.ts';
import type { Task } from './mailbox.ts';
import { type Invocation, Turn, type TurnHost, withoutTimer, withTimer } from './turn.ts';
import type { WorkingCopy } from './workingCopy.ts';

export interface ExecutorHost {
  readonly address: Address;
  /** The executor can take the next task or timer. */
  onFree(): void;
}

/** The encoded result of a handler and whether it has changed anything, or what it has thrown. */
type Handled = Result<{ readonly text: string; readonly hasEffect: boolean }, unknown>;

interface RunningTurn {
  readonly turn: Turn;
  readonly beganMs: number;
  readonly done: (handled: Handled) => void;
}

/** A request to deliver a lane, with the messages that were read for it. */
interface Delivery {
  readonly task: Task;
  readonly rows: readonly RowAnswer[];
  readonly isComplete: boolean;
}

/** Runs the calls, messages and timers of a loaded component, one at a time, and adds their effects to its copy. */
export class Executor implements TurnHost {
  readonly copy: WorkingCopy;
  readonly component: LiveComponent;
  /** The request in progress. */
  task: Task | undefined;
  running: RunningTurn | undefined;
  readonly #range: ActivationHost;
  readonly #owner: ExecutorHost;

  constructor(range: ActivationHost, owner: ExecutorHost, copy: WorkingCopy, component: LiveComponent) {
    this.#range = range;
    this.#owner = owner;
    this.copy = copy;
    this.component = component;
  }

  get isFree(): boolean {
    return this.task === undefined && this.running === undefined;
  }

  execute(task: Task): void {
    this.task = task;
    if (task.request.action === 'deliver') return this.#readLane(task);

    const receipt = this.copy.receipts.find(task.from, task.request);
    if (receipt === 'over') return this.#release();
    if (receipt === undefined && !task.isNested) return this.#call(task);

    const key = this.#range.keys.receipts + (receipt === undefined ? task.callId : task.id);
    const known = receipt?.outcome ?? this.copy.uncommittedReceipt(key);
    if (known !== undefined) this.#respond(task, known);
    else if (receipt !== undefined || task.isRepeated) this.#readReceipt(task, key);
    else this.#call(task);
  }

  /** Runs a timer. Its removal is part of its effects, so it takes effect once (CALL-5). */
  fire(timer: Timer): void {
    const { handler, data, stamp } = timer;
    const id = `${this.#range.keys.fence}:${stamp}`;
    const others = withoutTimer(this.copy.content.timers, timer);

    this.#run({ id, isRepeated: false, kind: 'timer', handler, args: data }, others, (handled) => {
      if (!handled.ok) this.#postpone(timer, handled.error);
      this.#release();
    });
  }

  /** Ends the running handler with an error. It cannot be stopped, but nothing that it does counts any more. */
  interrupt(error: CallError): void {
    const { turn } = this.running!;
    turn.abort();
    this.onTurnEnd(turn, failure(error));
  }

  afterCommit(run: () => void): void {
    this.copy.afterCommit(run);
  }

  onTurnEnd(turn: Turn, result: Result<unknown, unknown>): void {
    const { done } = this.running!;
    this.running = undefined;
    this.copy.addReads(turn);

    const handled = result.ok ? this.#apply(turn, result.value) : result;
    if (!handled.ok) this.#undo(turn.invocation, handled.error);
    done(handled);
  }

  /** Discards all that is not committed. Returns the tasks that have no response yet, in order. */
  close(): readonly Task[] {
    const tasks = this.copy.close();
    if (this.task !== undefined) tasks.push(this.task);

    this.running?.turn.abort();
    this.component.stop();
    return tasks;
  }

  #readReceipt(task: Task, key: Key): void {
    this.#read({ kind: 'get', key }, (answer) => {
      if (answer.kind === 'missing' && task.isNested) return this.#call(task);

      const outcome = answer.kind === 'value' ? decoded(outcomeSchema, answer.value) : undefined;
      this.#respond(task, outcome ?? failed('unknown', 'The call was executed, but its result is no longer stored.'));
    });
  }

  #call(task: Task): void {
    const { exchange, directory, host } = this.#range.type.services;
    const { action, method, args } = task.request;
    const conclude = (outcome: Outcome, hasEffect: boolean): void => {
      this.copy.conclude(task, outcome, hasEffect);
      this.#release();
    };

    if (!this.copy.receipts.hasRoom(directory.logMs)) {
      const reason = `${labelOf(this.#owner.address)} keeps the results of ${receiptsMax} calls. Try again later.`;
      task.respond(exchange, failed('overloaded', reason));
      return this.#release();
    }

    if (action === 'delete') {
      this.#delete();
      return conclude({ kind: 'returned', text: host.values.encode(undefined, 'result') }, true);
    }

    const invocation: Invocation = {
      id: task.callId,
      isRepeated: task.isRepeated,
      kind: 'call',
      handler: method,
      args,
    };
    this.#run(invocation, this.copy.content.timers, (handled) => {
      if (handled.ok) conclude({ kind: 'returned', text: handled.value.text }, handled.value.hasEffect);
      else if (handled.error instanceof CallError) conclude(failed(handled.error.kind, handled.error.message), false);
      else conclude({ kind: 'thrown', text: host.values.encodeThrown(handled.error) }, false);
    });
  }

  #readLane(task: Task): void {
    const taken = this.copy.takenMessages;

    this.#read(readPage(prefixRange(task.request.args)), (answer) => {
      const rows = answer.kind === 'rows' ? answer.rows.filter(({ key }) => !taken.has(key)) : [];
      this.#deliver({ task, rows, isComplete: answer.kind === 'rows' && !answer.more }, 0);
    });
  }

  /** Handles the messages from `index` on. One that fails stays in its lane, ahead of the others. */
  #deliver(delivery: Delivery, index: number): void {
    const { task, rows, isComplete } = delivery;
    const row = rows[index];
    const end = (text?: string): void =>
      this.#respond(task, { kind: 'delivered', count: index, isEmpty: isComplete && row === undefined, text });
    if (row === undefined || this.copy.isFull || this.#range.isMoving) return end();

    const { type, name } = this.#owner.address;
    const message = decoded(storedMessage, row.value);
    if (message?.to.type !== type || message.to.name !== name) return end(failureOfMessage(row.key, 'it is invalid'));

    const { method, args } = message;
    const invocation: Invocation = { id: row.key, isRepeated: false, kind: 'call', handler: method, args };
    this.#run(invocation, this.copy.content.timers, (handled) => {
      if (!handled.ok) return end(failureOfMessage(row.key, textOfThrown(handled.error)));

      this.copy.takeMessage(row.key);
      if (this.copy.isOverdue) this.copy.flush();
      this.#range.type.tree.schedule({ step: () => this.copy.isClosed || this.#deliver(delivery, index + 1) });
    });
  }

  #postpone(timer: Timer, thrown: unknown): void {
    const { type } = this.#range;
    const { content } = this.copy;
    const failures = timer.failures + 1;
    const atMs = Math.ceil(type.services.host.nowMs() + pauseAfter(failures));
    this.copy.change({ ...content, timers: withTimer(content.timers, { ...timer, atMs, failures }) });

    if (failures >= failuresBeforeAlert)
      type.onProblem(`the timer ${timer.handler} of ${labelOf(this.#owner.address)} fails: ${textOfThrown(thrown)}`);
  }

  #run(invocation: Invocation, timers: readonly Timer[], done: RunningTurn['done']): void {
    const { program, services } = this.#range.type;
    const beganMs = services.host.steadyMs();

    let turn: Turn;
    try {
      turn = new Turn(this.#range, this, invocation, this.component.start(this.copy.content), timers);
    } catch (thrown) {
      this.#undo(invocation, thrown);
      return done(failure(thrown));
    }

    this.running = { turn, beganMs, done };
    program.run(turn);
    this.#range.load += 1 + (services.host.steadyMs() - beganMs) / callMs;
  }

  #apply(turn: Turn, value: unknown): Handled {
    const { values } = this.#range.type.services.host;
    const before = turn.isDeleted ? noContent : this.copy.content;

    let text: string;
    let saved = before.saved;
    try {
      // Only a caller gets the result: that of a timer or a message may be anything.
      const result = this.task?.request.action === 'call' ? value : undefined;
      text = checkSize(values.encode(result, 'result'), valueBytesMax, 'the result');
      saved = this.component.save(turn.memory, turn.isDeleted) ?? saved;
    } catch (thrown) {
      return failure(thrown);
    }

    const isChanged = saved !== before.saved || turn.timers !== before.timers;
    if (turn.isDeleted) this.#delete();
    if (isChanged) this.copy.change({ saved, timers: turn.timers, attributes: before.attributes });

    if (turn.effectBytes > 0) this.copy.addEffects(turn);
    return success({ text, hasEffect: isChanged || turn.isDeleted || turn.effectBytes > 0 });
  }

  #undo({ handler }: Invocation, thrown: unknown): void {
    this.component.stop();
    this.#range.type.services.host.onError(`${labelOf(this.#owner.address)}, ${handler}`, thrown);
  }

  #delete(): void {
    this.component.reset();
    this.copy.change(noContent);
  }

  #respond(task: Task, outcome: Outcome): void {
    this.copy.respond(task, outcome, true);
    this.#release();
  }

  #release(): void {
    this.task = undefined;
    this.#owner.onFree();
  }

  #read(command: Command, done: (answer: Answer) => void): void {
    const { host } = this.#range.type.services;

    host.call(command, (answer) => {
      if (this.copy.isClosed) return;

      if (answer !== undefined) done(answer);
      else host.after(storeRetryMs, () => this.#read(command, done));
    });
  }
}

function failureOfMessage(key: Key, reason: string): string {
  return `The first one, in the key ${key}, fails: ${reason}`;
}
