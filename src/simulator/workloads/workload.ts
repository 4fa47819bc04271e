import type { Random } from '../../base/index.ts';
import type { Command, OperationId } from '../../command/index.ts';
import type { Reply } from '../../router/index.ts';
import { type Act, actText, type History, type Operation } from '../checks/history.ts';
import { expiresMsMax, expiresMsMin, resolveAttemptsMax, resolveEveryMs } from '../limits.ts';
import type { CallStep, Step } from '../step.ts';
import type { AskWay } from './embeddedClient.ts';
import { commandFor, seenIn } from './workloadCommands.ts';

/** The operations that clients need from the system. */
export interface Subject {
  readonly nowMs: number;
  after(delayMs: number, run: () => void): void;
  /** Adds a line to the trace. */
  note(who: string, kind: string, text: () => string): void;
  /**
   * Sends a command to a running peer: to `via` if that one runs. `done` gets the reply, or 'lost' if the peer died
   * first. Returns the name of the peer, or undefined if none runs.
   */
  ask(
    command: Command,
    timeoutMs: number,
    done: (reply: Reply | 'lost') => void,
    via?: string,
    how?: AskWay,
  ): string | undefined;
}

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
export class Workload {
  readonly #subject: Subject;
  readonly #random: Random;
  readonly #history: History;
  readonly #options: WorkloadOptions;
  readonly #record: (step: CallStep) => void;
  #isRunning = false;
  #unresolved = 0;
  #values = 0;
  done = 0;
  refused = 0;
  unknown = 0;
  resolved = 0;
  /** Answers that are impossible for their command. Each one is a violation. */
  readonly surprises: string[] = [];

  constructor(home: Home, random: Random, options: WorkloadOptions) {
    this.#subject = home.subject;
    this.#random = random;
    this.#history = home.history;
    this.#record = home.record;
    this.#options = options;
  }

  /** Number of operations whose outcome is unknown and still being asked for. */
  get unresolved(): number {
    return this.#unresolved;
  }

  /** Number of keys that clients work on. */
  get keys(): number {
    return this.#options.keys + this.#options.expiringKeys;
  }

  start(): void {
    this.#isRunning = true;
    for (let client = 1; client <= this.#options.clients; client++) this.#pause(client);
  }

  /** A client sends the operation of the step now. */
  perform({ client, key, act, via }: CallStep): void {
    this.#run({ client, key, act, via }, () => undefined);
  }

  /** Starts no new operations from now on. */
  stop(): void {
    this.#isRunning = false;
  }

  /** Reads every key once, as a client of its own. Calls `then` when all reads are answered. */
  readAll(then: () => void): void {
    const keys = Array.from({ length: this.keys }, (_, i) => i);
    let open = keys.length;
    for (const i of keys) {
      this.#run({ client: 0, key: keyName(i), act: { kind: 'get' } }, () => {
        open--;
        if (open === 0) then();
      });
    }
  }

  #pause(client: number): void {
    const pauseMs = -Math.log(1 - this.#random.fraction()) * this.#options.pauseMs;
    this.#subject.after(pauseMs, () => {
      if (this.#isRunning) this.#next(client);
    });
  }

  #next(client: number): void {
    const i = this.#random.below(this.keys);
    const call = { client, key: keyName(i), act: this.#choose(i) };
    const atMs = this.#subject.nowMs;
    const via = this.#run(call, () => this.#pause(client));
    if (via !== undefined) this.#record({ kind: 'call', atMs, ...call, via });
  }

  /** One key in four is a counter, one is a list that grows by appends, and the others are registers. */
  #choose(key: number): Act {
    const draw = this.#random.fraction();
    // Keys that expire are read more often than written, so that some reads see them expire.
    if (draw < (key < this.#options.keys ? 0.4 : 0.75)) return { kind: 'get' };
    const value = `v${++this.#values}`;
    if (key >= this.#options.keys) {
      return { kind: 'putExpiring', value: `~${value}`, afterMs: this.#random.between(expiresMsMin, expiresMsMax) };
    }
    if (key % 4 === 0) return { kind: 'increment', by: this.#random.between(1, 3) };
    if (key % 4 === 1) return { kind: 'append', value: `${value};` };
    if (draw < 0.8) return { kind: 'put', value };
    return draw < 0.9 ? { kind: 'putIfAbsent', value } : { kind: 'delete' };
  }

  /** Returns the name of the peer that received the command, or undefined if none runs. */
  #run({ client, key, act, via }: Call, then: () => void): string | undefined {
    const operation = this.#history.begin(client, key, act, this.#subject.nowMs);
    this.#subject.note(`client-${client}`, 'asks', () => actText(key, act));
    const done = (reply: Reply | 'lost'): void => {
      this.#subject.note(`client-${client}`, 'told', () => `${actText(key, act)}: ${replyText(reply)}`);
      this.#settle(operation, reply);
      then();
    };
    const sentVia = this.#subject.ask(commandFor(key, act), this.#options.timeoutMs, done, via);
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
        this.#unresolved++;
        this.#resolve(operation, reply.operation, resolveAttemptsMax);
        return;
    }
  }

  #see(operation: Operation, answer: Parameters<typeof seenIn>[0]): void {
    operation.seen = seenIn(answer);
    operation.returnedMs = this.#subject.nowMs;
    if (operation.seen === undefined) {
      this.surprises.push(`${operation.act.kind} ${operation.key} was answered ${answer.kind}`);
    }
  }

  /** Asks until the outcome of an operation is known, as `SELFMAN OUTCOME` does. */
  #resolve(operation: Operation, id: OperationId, attempts: number): void {
    const again = (): void => {
      if (attempts > 1) this.#resolve(operation, id, attempts - 1);
      else this.#unresolved--;
    };
    this.#subject.after(resolveEveryMs, () => {
      const command: Command = { kind: 'resolve', session: id.session, sequence: id.sequence };
      const via = this.#subject.ask(command, this.#options.timeoutMs, (reply) => {
        if (reply === 'lost' || reply.kind !== 'done' || !this.#learn(operation, reply.answer)) again();
      });
      if (via === undefined) again();
    });
  }

  #learn(operation: Operation, answer: Parameters<typeof seenIn>[0]): boolean {
    if (answer.kind !== 'outcome') return false;
    this.#unresolved--;
    if (answer.state === 'executed') {
      operation.isExecuted = true;
      operation.returnedMs = this.#subject.nowMs;
      if (answer.answer !== undefined) this.#see(operation, answer.answer);
      this.resolved++;
    } else if (answer.state === 'never') {
      this.#history.forget(operation);
      this.resolved++;
    }
    return true;
  }
}

function replyText(reply: Reply | 'lost'): string {
  if (reply === 'lost' || reply.kind !== 'done') return reply === 'lost' ? reply : reply.kind;
  const seen = seenIn(reply.answer);
  return seen === undefined ? reply.answer.kind : JSON.stringify(seen);
}

function keyName(i: number): string {
  return `k${String(i).padStart(2, '0')}`;
}
