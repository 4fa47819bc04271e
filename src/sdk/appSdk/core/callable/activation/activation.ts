import { attempt, type Key } from '../../../../../foundation/base/index.ts';
import type { Answer } from '../../../../../store/command/index.ts';
import { versionsOf } from '../../savedState.ts';
import { CallError } from '../callError.ts';
import type { Steppable } from '../componentTree.ts';
import { type Address, labelOf } from '../keys.ts';
import {
  awakeBaseBytes,
  awakeBytesPerCharacter,
  conflictPauseMsMax,
  cycleLengthMax,
  mailboxBytesMax,
  mailboxCallsMax,
  resendMs,
  storeRetryMs,
  tickMs,
  waitMsMax,
} from '../limits.ts';
import { failed, type Outcome, type Probe, type Request } from '../messages.ts';
import { type Content, decoded, type SavedState, storedComponent } from '../storedValues.ts';
import type { ActivationHost, BusyComponent } from './activationHost.ts';
import { Executor, type ExecutorHost } from './executor.ts';
import { LiveComponent } from './liveComponent.ts';
import { Mailbox, Task, taskIdOf } from './mailbox.ts';
import { formFor } from './stateForms.ts';
import { WorkingCopy, type WorkingCopyHost } from './workingCopy.ts';

const moving: Outcome = { kind: 'redirected', text: 'Its range is moving.' };

/** A component that is awake. It queues requests, loads the record, and loads it again after a commit has failed. */
export class Activation implements Steppable, BusyComponent, ExecutorHost, WorkingCopyHost {
  readonly name: string;
  readonly key: Key;
  sleepAtMs = 0;
  readonly #range: ActivationHost;
  readonly #mailbox = new Mailbox();
  /** Undefined while it loads. */
  #executor: Executor | undefined;
  /** The entry of the index of timers that has woken it. */
  #dueKey: Key | undefined;
  /** Timers and requests take turns. */
  #wasTimerLast = false;
  #stepping: 'no' | 'scheduled' | 'now' = 'no';
  #isClosed = false;
  #conflicts = 0;
  #probeAtMs = 0;

  constructor(range: ActivationHost, name: string) {
    this.#range = range;
    this.name = name;
    this.key = range.keys.record(name);
    this.#touch();
    this.#load();
  }

  get address(): Address {
    return { type: this.#range.type.name, name: this.name };
  }

  get isIdle(): boolean {
    const isDone = this.#executor?.isFree === true && this.#executor.copy.isCommitted;
    return this.#isClosed || (isDone && this.#stepping === 'no' && this.#mailbox.tasks.length === 0);
  }

  get estimatedBytes(): number {
    return awakeBaseBytes + awakeBytesPerCharacter * (this.#executor?.component.length ?? 0);
  }

  onRequest(from: string, request: Request): void {
    const earlier = request.isRepeated ? this.#find(from, request.tag) : undefined;
    if (earlier !== undefined) {
      earlier.copies++;
      earlier.isRepeated = true;
      return;
    }

    const task = new Task(from, request, this.#touch());
    if (!this.#mailbox.hasRoomFor(task)) {
      const limits = `${mailboxCallsMax} calls or ${mailboxBytesMax} bytes`;
      return this.#refuse([task], failed('overloaded', `The mailbox of ${this.#label} is full: ${limits} wait.`));
    }

    this.#mailbox.add(task);
    this.#schedule();
  }

  onTimerDue(key: Key): void {
    this.#dueKey = key;
    this.#touch();
    this.#schedule();
  }

  /** Follows the calls that wait for each other. A probe that returns to its origin has found a cycle (CALL-6). */
  onProbe(from: string, probe: Probe): void {
    const task = this.#find(from, probe.tag);
    const executor = this.#executor;
    const turn = executor?.running?.turn;
    if (task === undefined || executor === undefined || turn === undefined) return;
    if (!turn.hasForwarded(probe.id) && probe.path.length < cycleLengthMax) return turn.forward(probe);

    const [origin] = probe.path;
    const isOrigin = origin?.type === this.#range.type.name && origin.name === this.name;
    if (!isOrigin || task === executor.task) return;

    const cycle = [...probe.path, origin].map(labelOf).join(' -> ');
    this.#mailbox.takeIf((one) => one === task);
    executor.copy.conclude(task, failed('cycle', `Calls form a cycle: ${cycle}. Use send for one of them.`), false);
    executor.copy.flush();
  }

  /** Starts the next handler, and commits unless another one follows at once. */
  step(): void {
    const executor = this.#executor;
    this.#stepping = 'now';
    if (executor?.isFree && !executor.copy.isFull) this.#startNext(executor);

    this.#stepping = 'no';
    if (executor === undefined) return;

    const hasMore = this.#mailbox.tasks.length > 0 || this.#wasTimerLast;
    if (!hasMore || !executor.isFree || executor.copy.isFull || executor.copy.isOverdue) executor.copy.flush();
    if (hasMore && executor.isFree && !executor.copy.isFull) this.#schedule();
  }

  tick(nowMs: number): void {
    // The caller gives up a little later, and should learn that its call was not executed.
    const late = this.#mailbox.takeIf(({ arrivedMs }) => nowMs - arrivedMs > waitMsMax - resendMs);
    if (late.length > 0) this.#refuse(late, this.#lateOutcome());

    const running = this.#executor?.running;
    if (running === undefined) return;

    const { turn, beganMs } = running;
    const { program, services } = this.#range.type;
    const ageMs = nowMs - beganMs;
    if (ageMs > program.timeoutMs) {
      const reason = `The handler ${turn.invocation.handler} of ${this.#label} took more than ${program.timeoutMs} ms.`;
      return this.#executor?.interrupt(new CallError('timeout', `${reason} It has changed nothing.`));
    }

    const mayBeCycle = ageMs > tickMs && turn.hasCalled && this.#mailbox.tasks.some(({ isNested }) => isNested);
    if (!mayBeCycle || nowMs < this.#probeAtMs) return;

    this.#probeAtMs = nowMs + Math.min(ageMs, resendMs);
    turn.forward({ id: services.host.uniqueText(), path: [] });
  }

  onFree(): void {
    this.#schedule();
  }

  onCommitted(): void {
    this.#conflicts = 0;
    if (!this.isIdle) this.#schedule();
  }

  /** Runs the handlers again whose changes were not committed, after a random pause. */
  onStale(): void {
    const { host } = this.#range.type.services;
    this.#unload();

    const pauseMs = Math.min(conflictPauseMsMax, 2 ** ++this.#conflicts) * host.fraction();
    host.after(pauseMs, () => this.#load());
  }

  /** Starts the component without a call, for a query. Returns false while it loads. */
  reveal(): boolean {
    const executor = this.#executor;
    this.#touch();

    // A failure of its setup is reported by the next call.
    if (executor?.isFree) attempt(() => executor.component.start(executor.copy.content));
    return executor !== undefined;
  }

  applyAttributes(): void {
    this.#executor?.component.applyAttributes(this.#executor.copy.content);
  }

  /** Stores an attribute that an operator has set. `done` is called only if that is committed. */
  saveAttribute(attribute: Content['attributes'][number], done: () => void): void {
    const copy = this.#executor?.copy;
    if (copy === undefined) return;

    const others = copy.content.attributes.filter(({ name }) => name !== attribute.name);
    copy.change({ ...copy.content, attributes: [...others, attribute] });
    copy.afterCommit(done);
  }

  /** Removes it from memory. Requests that wait get this outcome. */
  close(outcome: Outcome = moving): void {
    this.#isClosed = true;
    this.#range.onAsleep(this.name);
    this.#unload();

    const waiting = this.#mailbox.takeIf(() => true);
    this.#refuse(waiting, outcome);
  }

  get #label(): string {
    return labelOf(this.address);
  }

  /** Keeps it awake. Returns the time. */
  #touch(): number {
    const { type } = this.#range;
    const nowMs = type.services.host.steadyMs();
    this.sleepAtMs = nowMs + type.program.sleepAfterMs;
    type.onBusy(this);
    return nowMs;
  }

  #schedule(): void {
    if (this.#stepping !== 'no' || this.#executor === undefined) return;

    this.#stepping = 'scheduled';
    this.#range.type.tree.schedule(this);
  }

  #startNext(executor: Executor): void {
    const { isMoving, type } = this.#range;

    // A nested call may be what a handler of this range waits for.
    if (isMoving) {
      const direct = this.#mailbox.takeIf(({ isNested }) => !isNested);
      this.#refuse(direct, moving);
    }

    if (this.#dueKey !== undefined && executor.copy.isCommitted) executor.copy.dropStrayTimer(this.#dueKey);
    this.#dueKey = undefined;

    const [timer] = executor.copy.content.timers;
    const isDue = timer !== undefined && !isMoving && timer.atMs <= type.services.host.nowMs();
    const task = isDue && !this.#wasTimerLast ? undefined : this.#mailbox.takeFirst();
    this.#wasTimerLast = isDue && task === undefined;

    if (task !== undefined) executor.execute(task);
    else if (isDue) executor.fire(timer);
  }

  #find(from: string, tag: number): Task | undefined {
    const current = this.#executor?.task;
    return current?.id === taskIdOf(from, tag) ? current : this.#mailbox.find(from, tag);
  }

  #refuse(tasks: readonly Task[], outcome: Outcome): void {
    for (const task of tasks) task.respond(this.#range.type.services.exchange, outcome);
  }

  #lateOutcome(): Outcome {
    const subject = `The call of ${this.#label} was not executed within ${waitMsMax} ms`;
    if (this.#conflicts > 0) return failed('overloaded', `${subject}: others keep changing the keys that it reads.`);
    if (this.#executor?.isFree === false) return failed('overloaded', `${subject}: earlier calls take too long.`);
    return failed('unavailable', `${subject}: the store does not answer.`);
  }

  #unload(): void {
    const unanswered = this.#executor?.close() ?? [];
    this.#executor = undefined;

    for (const task of unanswered) task.isRepeated = true;
    this.#mailbox.putBack(unanswered);
  }

  #load(): void {
    const { fence, type } = this.#range;
    const { host } = type.services;
    if (this.#isClosed) return;

    const commands = [{ kind: 'get', key: this.key }] as const;
    host.call({ kind: 'transaction', checks: [fence], ranges: [], commands }, (answer) => {
      if (this.#isClosed) return;

      if (answer?.kind === 'conflict') this.#range.close();
      else if (answer?.kind === 'executed') this.#onLoaded(answer.answers[0]!);
      else host.after(storeRetryMs, () => this.#load());
    });
  }

  #onLoaded(found: Answer): void {
    const stored = found.kind === 'value' ? decoded(storedComponent, found.value) : undefined;
    if (found.kind !== 'missing' && stored?.name !== this.name) return this.#onOverwritten();

    const saved = stored?.content.saved;
    if (saved !== undefined && this.#moveToReader(saved)) return this.close();

    const copy = new WorkingCopy(this.#range, this, stored, found.kind === 'value' ? found.version : 0);
    this.#executor = new Executor(this.#range, this, copy, new LiveComponent(this.#range.type, this.name));
    this.#schedule();
  }

  /** Returns true if this release has no form of the state, and the range moves to one that has. */
  #moveToReader(saved: SavedState): boolean {
    const { type } = this.#range;
    if (formFor(saved, versionsOf(type.program.definition)) !== undefined) return false;

    const reason = `it cannot read states of version ${saved.versions[0]}`;
    return type.moveToCapable(this.name, ({ versions }) => formFor(saved, versions) !== undefined, reason);
  }

  #onOverwritten(): void {
    const problem = `${this.#label} does not load: another program has overwritten the key ${this.key}`;

    this.#range.type.onProblem(problem);
    this.close(failed('invalid', `The component ${problem}.`));
  }
}
