import type { Random } from '../../foundation/base/index.ts';
import type { SimulatedHost, Universe } from '../../foundation/world/simulated/index.ts';
import { type ClientHost, RemoteCalls } from '../../sdk/client/remote/index.ts';
import {
  type Command,
  type PlainAnswer,
  type SimpleAnswer,
  type SimpleCommand,
  unnamedOperation,
} from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { seededRandom } from '../seededDraw.ts';
import type { Subject } from './actor.ts';
import type { AskWay } from './embeddedClient.ts';

const clients = 4;
/** Probability that a connection breaks after a write to it, and the longest time until it does. */
const breakProbability = 0.01;
const breakMsMax = 8;

type Done = (reply: Reply | 'lost') => void;

export interface ClientSystem extends Subject {
  readonly universe: Universe;
  readonly hosts: readonly SimulatedHost[];
}

/**
 * The system as programs see it that use `connect`: the workloads send their commands through the connection code of
 * that client. Connections also break while their peer runs, so that commands are executed whose answer is lost.
 */
export class RemoteClients implements Subject {
  readonly #system: ClientSystem;
  readonly #random: Random;
  readonly #clients = new Map<string, RemoteCalls>();
  /** The number of writes whose connection ended before their answer. */
  lostWrites = 0;

  constructor(system: ClientSystem, seed: number) {
    this.#system = system;
    this.#random = seededRandom(seed, 0x2c1b3c6d);
    const names = system.hosts.map(({ name }) => name);
    for (let i = 1; i <= clients; i++)
      this.#clients.set(
        `program-${i}`,
        new RemoteCalls(this.#random.shuffle(names), [], breakingClientHost(system, this.#random)),
      );
  }

  get nowMs(): number {
    return this.#system.nowMs;
  }

  after(delayMs: number, run: () => void): void {
    this.#system.after(delayMs, run);
  }

  note(who: string, kind: string, text: () => string): void {
    this.#system.note(who, kind, text);
  }

  /** `via` and the result name a client instead of a peer. The library has no `append`, so a peer gets that directly. */
  ask(command: Command, timeoutMs: number, done: Done, via = '', how: AskWay = {}): string | undefined {
    if (command.kind === 'append') return this.#system.ask(command, timeoutMs, done, via, how);
    const name = this.#clients.has(via) ? via : this.#random.pick([...this.#clients.keys()]);
    this.#clients.get(name)!.call(withSingleKeys(command), timeoutMs, how, (reply) => {
      const isLost = reply.kind === 'unknown' && reply.operation === unnamedOperation;
      if (isLost) this.lostWrites++;
      this.after(0, () => done(isLost ? 'lost' : replyTo(command, reply)));
    });
    return name;
  }
}

/** The network of a client, in which connections break now and then. */
export function breakingClientHost(system: ClientSystem, random: Random): ClientHost {
  const { universe } = system;
  return {
    after: (delayMs, run) => system.after(delayMs, run),
    atTurnEnd: (run) => system.after(0, run),
    dial: (address, events) => {
      let isClosed = false;
      const close = (): void => {
        isClosed = true;
        connection.close();
      };

      const onBroken = (): void => {
        if (isClosed) return;
        close();
        events.onClosed({ kind: 'unreachable', reason: 'it closed the connection' });
      };

      const connection = universe.connect(universe.hosts.get(address)!, {
        data: (bytes) => void (isClosed || events.onData(bytes)),
        closed: onBroken,
      });

      const write = (bytes: Uint8Array): void => {
        connection.send(bytes);
        if (random.chance(breakProbability)) system.after(random.fraction() * breakMsMax, onBroken);
      };

      return { write, close };
    },
  };
}

/** The library has no commands for several keys. It sends a transaction with one command for each key. */
function withSingleKeys(command: Command): Command {
  if (command.kind === 'transaction') return { ...command, commands: command.commands.flatMap(partsOf) };
  return command.kind === 'getMany'
    ? { kind: 'transaction', checks: [], ranges: [], commands: partsOf(command) }
    : command;
}

function partsOf(command: SimpleCommand): SimpleCommand[] {
  if (command.kind === 'getMany') return command.keys.map((key) => ({ kind: 'get', key }));
  if (command.kind !== 'putMany') return [command];
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return command.entries.map((entry) => ({ kind: 'put', ...entry, ...always }));
}

/** Gives the reply to `withSingleKeys(command)` the form of a reply to `command`. */
function replyTo(command: Command, reply: Reply): Reply {
  if (reply.kind !== 'done' || reply.answer.kind !== 'executed') return reply;

  const rest = [...reply.answer.answers];
  const answerTo = (one: SimpleCommand): SimpleAnswer => {
    const answers = rest.splice(0, partsOf(one).length);
    return one.kind === 'getMany' ? { kind: 'many', answers: answers as PlainAnswer[] } : answers[0]!;
  };

  if (command.kind === 'getMany') return { ...reply, answer: answerTo(command) };

  return command.kind === 'transaction'
    ? { ...reply, answer: { ...reply.answer, answers: command.commands.map(answerTo) } }
    : reply;
}
