import type { Random } from '../../foundation/base/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { type Act, actText, type History, type Operation } from '../checks/history.ts';
import { expiresMsMax, expiresMsMin } from '../limits.ts';
import type { CallStep, Step } from '../step.ts';
import { Actor, kindOf, type Outcome, type Subject } from './actor.ts';
import { commandFor, seenIn } from './workloadCommands.ts';

export interface WorkloadOptions {
  readonly clients: number;
  readonly keys: number;
  /** Number of additional keys, whose values expire. */
  readonly expiringKeys: number;
  /** Mean pause between two operations of one client. */
  readonly pauseMs: number;
  readonly timeoutMs: number;
}

type Call = Pick<CallStep, 'client' | 'key' | 'act'> & { readonly via?: string };

/**
 * The surroundings of a workload: the system, the history in which clients record their operations, and a callback for
 * their steps.
 */
export interface Home {
  readonly subject: Subject;
  readonly history: History;
  readonly record: (step: Step) => void;
}

/** Clients that put, get, append, increment and delete, one operation at a time each, and record the answers. */
export class Workload extends Actor {
  readonly #history: History;
  readonly #options: WorkloadOptions;
  readonly #record: (step: CallStep) => void;
  #values = 0;
  done = 0;
  refused = 0;
  unknown = 0;
  resolved = 0;
  /** Answers that are impossible for their command. Each one is a violation. */
  readonly surprises: string[] = [];

  constructor(home: Home, random: Random, options: WorkloadOptions) {
    super(home.subject, random);
    this.#history = home.history;
    this.#record = home.record;
    this.#options = options;
  }

  /** Number of keys that clients work on. */
  get keys(): number {
    return this.#options.keys + this.#options.expiringKeys;
  }

  start(): void {
    this.isRunning = true;
    for (let client = 1; client <= this.#options.clients; client++) this.#pause(client);
  }

  /** A client sends the operation of the step now. */
  perform({ client, key, act, via }: CallStep): void {
    this.#run({ client, key, act, via }, () => undefined);
  }

  /** Reads every key once, as a client of its own. `then` gets false if that failed. */
  readAll(then: (isDone: boolean) => void): void {
    const before = this.done;
    const keys = Array.from({ length: this.keys }, (_, i) => i);
    let open = keys.length;
    for (const i of keys) {
      this.#run({ client: 0, key: keyName(i), act: { kind: 'get' } }, () => {
        open--;
        if (open === 0) then(this.done - before >= this.keys);
      });
    }
  }

  #pause(client: number): void {
    this.pause(this.#options.pauseMs, () => this.#next(client));
  }

  #next(client: number): void {
    const i = this.random.below(this.keys);
    const call = { client, key: keyName(i), act: this.#choose(i) };
    const atMs = this.subject.nowMs;
    const via = this.#run(call, () => this.#pause(client));
    if (via !== undefined) this.#record({ kind: 'call', atMs, ...call, via });
  }

  /** One key in four is a counter, one is a list that grows by appends, and the others are registers. */
  #choose(key: number): Act {
    const draw = this.random.fraction();
    // Keys that expire are read more often than written, so that some reads see them expire.
    if (draw < (key < this.#options.keys ? 0.4 : 0.75)) return { kind: 'get' };

    const value = `v${++this.#values}`;
    if (key >= this.#options.keys) {
      return { kind: 'putExpiring', value: `~${value}`, afterMs: this.random.between(expiresMsMin, expiresMsMax) };
    }

    if (key % 4 === 0) return { kind: 'increment', by: this.random.between(1, 3) };
    if (key % 4 === 1) return { kind: 'append', value: `${value};` };
    if (draw < 0.8) return { kind: 'put', value };
    return draw < 0.9 ? { kind: 'putIfAbsent', value } : { kind: 'delete' };
  }

  /** Returns the name of the peer that received the command, or undefined if none runs. */
  #run({ client, key, act, via }: Call, then: () => void): string | undefined {
    const operation = this.#history.begin(client, key, act, this.subject.nowMs);
    this.subject.note(`client-${client}`, 'asks', () => actText(key, act));

    const done = (reply: Reply | 'lost'): void => {
      this.subject.note(`client-${client}`, 'told', () => `${actText(key, act)}: ${replyText(reply)}`);
      this.#settle(operation, reply);
      then();
    };

    const sentVia = this.subject.ask(commandFor(key, act), this.#options.timeoutMs, done, via);
    if (sentVia !== undefined) return sentVia;

    this.#history.forget(operation);
    then();
    return undefined;
  }

  #settle(operation: Operation, reply: Reply | 'lost'): void {
    if (reply === 'lost') {
      // A read without an answer says nothing. A write may have happened: its operation id died with the peer.
      this.unknown++;
      if (operation.act.kind === 'get') this.#history.forget(operation);
      return;
    }
    switch (reply.kind) {
      case 'done':
        this.done++;
        this.#see(operation, reply.answer);
        return;
      case 'refused':
        this.refused++;
        this.#history.forget(operation);
        return;
      case 'unknown':
        this.unknown++;
        this.resolve(reply.operation, this.#options.timeoutMs, (outcome) => this.#learn(operation, outcome));
        return;
    }
  }

  #see(operation: Operation, answer: Parameters<typeof seenIn>[0]): void {
    operation.seen = seenIn(answer);
    operation.returnedMs = this.subject.nowMs;
    if (operation.seen === undefined) {
      this.surprises.push(`${operation.act.kind} ${operation.key} was answered ${answer.kind}`);
    }
  }

  #learn(operation: Operation, answer: Outcome): void {
    if (answer.state === 'executed') {
      operation.isExecuted = true;
      operation.returnedMs = this.subject.nowMs;
      if (answer.answer !== undefined) this.#see(operation, answer.answer);
      this.resolved++;
    } else if (answer.state === 'never') {
      this.#history.forget(operation);
      this.resolved++;
    }
  }
}

function replyText(reply: Reply | 'lost'): string {
  if (reply === 'lost' || reply.kind !== 'done') return kindOf(reply);
  const seen = seenIn(reply.answer);
  return seen === undefined ? reply.answer.kind : JSON.stringify(seen);
}

function keyName(i: number): string {
  return `k${String(i).padStart(2, '0')}`;
}
