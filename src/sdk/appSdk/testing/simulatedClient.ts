import { type Bytes, copyBytes, encode } from '../../../foundation/base/index.ts';
import {
  type Answer,
  type Command,
  command as commandSchema,
  isFeed,
  isRead,
  unnamedOperation,
} from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import type { Bridge } from '../../client/index.ts';
import type { Channel } from '../../client/remote/index.ts';
import type { MemoryStore, VirtualProcess } from '../../virtualTime/index.ts';
import { callablePrefix } from '../core/index.ts';
import type { CommitFault } from './faults.ts';

/** The store and the channels that all simulated processes share. They replace a peer. */
export interface Backend {
  /** The peer's own process. What it has received takes effect even if the sender dies. */
  readonly process: VirtualProcess;
  readonly store: MemoryStore;
  readonly channels: Map<string, (payload: Bytes) => void>;
  latencyMs(): number;
}

export interface SimulatedClientHost {
  readonly process: VirtualProcess;
  /** Lets time pass during a call, if the caller is the test. */
  waitFor<T>(promise: Promise<T>): Promise<T>;
  /** Called before a commit of handlers is sent. It carries out crashes and pauses. */
  onCommit(): CommitFault | undefined;
}

const conflict: Reply = { kind: 'done', tag: 0, answer: { kind: 'conflict' } };
const unknown: Reply = { kind: 'unknown', tag: 0, operation: unnamedOperation };
const blocked: Reply = { kind: 'refused', tag: 0, reason: 'a key is reserved', blockedBy: 'reserved' };

/** The connection of a simulated process to the store and the channels. */
export function simulatedClient(backend: Backend, host: SimulatedClientHost): Bridge {
  const { process } = host;

  return {
    get isOver() {
      return process.scheduler.isOver;
    },
    call(command) {
      const reply = new Promise<Reply>((done) => send(backend, host, command, done));
      return isFeed(command) && command.since !== undefined ? reply : host.waitFor(reply);
    },
    sleep(ms, isInBackground) {
      const slept = new Promise<void>((done) => process.after(ms, done));
      return isInBackground ? slept : host.waitFor(slept);
    },
    fraction: () => process.random.fraction(),
    listen: (name, onMessage) => listen(backend, process, name, onMessage),
  };
}

function send(backend: Backend, host: SimulatedClientHost, command: Command, done: (reply: Reply) => void): void {
  const reply = (value: Reply): void => void host.process.after(backend.latencyMs(), () => done(value));
  const encoded = encode(commandSchema, command);

  const fault = isCommit(command) ? host.onCommit() : undefined;
  if (fault === 'conflict') return reply(conflict);
  if (fault === 'crashBefore') return;

  const onAnswer = (answer: Answer | undefined): void => {
    if (fault === 'lostAnswer') reply(unknown);
    else reply(answer === undefined ? blocked : { kind: 'done', tag: 0, answer });
  };
  backend.process.after(backend.latencyMs(), () => backend.store.execute(encoded, isRead(command), onAnswer));
}

function isCommit(command: Command): boolean {
  return (
    command.kind === 'transaction' &&
    !isRead(command) &&
    command.checks.some(({ key }) => key.startsWith(callablePrefix))
  );
}

function listen(backend: Backend, process: VirtualProcess, name: string, onMessage: (payload: Bytes) => void): Channel {
  // The messages of one sender keep their order, as on a connection.
  let lastSentMs = 0;
  backend.channels.set(name, (payload) => process.after(0, () => onMessage(payload)));

  return {
    isOpen: true,
    failure: undefined,
    publish(channel, payload) {
      const { elapsedMs } = process.scheduler;
      const copy = copyBytes(payload);
      lastSentMs = Math.max(lastSentMs, elapsedMs + backend.latencyMs());
      backend.process.after(lastSentMs - elapsedMs, () => backend.channels.get(channel)?.(copy));
    },
    close: () => backend.channels.delete(name),
  };
}
