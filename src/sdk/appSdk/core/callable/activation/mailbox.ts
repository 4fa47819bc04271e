import type { Exchange } from '../exchange.ts';
import { mailboxBytesMax, mailboxCallsMax } from '../limits.ts';
import type { Outcome, Request } from '../messages.ts';

/** A request at its component, with the copies that have joined it. */
export class Task {
  readonly id: string;
  readonly from: string;
  readonly request: Request;
  readonly arrivedMs: number;
  /** Its outcome needs a receipt even if it changes nothing, or another copy could take effect later (CALL-2). */
  isRepeated: boolean;
  /** It was part of a commit whose outcome is unknown. */
  isInDoubt = false;
  /** The store has refused a commit that it shared with others. */
  mustCommitAlone = false;
  copies = 1;

  constructor(from: string, request: Request, arrivedMs: number) {
    this.id = taskIdOf(from, request.tag);
    this.from = from;
    this.request = request;
    this.arrivedMs = arrivedMs;
    this.isRepeated = request.isRepeated;
  }

  get isNested(): boolean {
    return this.request.nestedId !== undefined;
  }

  /** The same for all copies, from whichever instance. */
  get callId(): string {
    return this.request.nestedId ?? this.id;
  }

  respond(exchange: Exchange, outcome: Outcome, isFinal = false): void {
    const copies = this.isInDoubt ? 0 : this.copies;
    exchange.send(this.from, { kind: 'response', tag: this.request.tag, outcome, isFinal, copies });
  }
}

export function taskIdOf(from: string, tag: number): string {
  return `${from}:${tag}`;
}

/** The requests that wait at one component, in order of arrival. */
export class Mailbox {
  #tasks: Task[] = [];
  #bytes = 0;

  get tasks(): readonly Task[] {
    return this.#tasks;
  }

  hasRoomFor({ request }: Task): boolean {
    return this.#tasks.length < mailboxCallsMax && this.#bytes + request.args.length <= mailboxBytesMax;
  }

  find(from: string, tag: number): Task | undefined {
    return this.#tasks.find((task) => task.request.tag === tag && task.from === from);
  }

  add(task: Task): void {
    this.#tasks.push(task);
    this.#bytes += task.request.args.length;
  }

  /** Puts tasks before all others. */
  putBack(tasks: readonly Task[]): void {
    this.#tasks = [...tasks, ...this.#tasks];
    for (const { request } of tasks) this.#bytes += request.args.length;
  }

  takeFirst(): Task | undefined {
    const task = this.#tasks.shift();
    this.#bytes -= task?.request.args.length ?? 0;
    return task;
  }

  takeIf(isTaken: (task: Task) => boolean): readonly Task[] {
    const taken = this.#tasks.filter(isTaken);
    if (taken.length > 0) this.#tasks = this.#tasks.filter((task) => !isTaken(task));

    for (const { request } of taken) this.#bytes -= request.args.length;
    return taken;
  }
}
