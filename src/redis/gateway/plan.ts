import type { Bytes, Key } from '../../foundation/base/index.ts';
import type { Answer, Command, SimpleAnswer, SimpleCommand } from '../../store/command/index.ts';
import type { Call, Reply } from '../../store/router/index.ts';
import { patternBytesMax } from './limits.ts';
import type { ReplyWriter } from './protocol/replyWriter.ts';
import type { Topic } from './pubsub/topics.ts';
import type { Step } from './scripts/program.ts';

/** Writes an answer of the store as a Redis reply. */
export type RenderReply = (reply: ReplyWriter, answer: Answer) => void;

/** How a request is executed. It copies the arguments that it needs, because it outlives the bytes of the request. */
export type Plan = ReadyPlan | Procedure | Postponed;
export type ReadyPlan = Say | Failure | Ask;

/**
 * A command that is made of several commands of the store. It runs atomically as a script does: the leader of its cell
 * plans the request again and calls `run`, perhaps more than once. So the log needs no command for it.
 */
export interface Procedure {
  readonly kind: 'procedure';
  /** The keys that the request names. They decide the cell, and the user needs a permission for them. */
  readonly keys: readonly Key[];
  readonly needsAllKeys?: boolean;
  /** It executes only reads, so it needs no entry in the log. */
  readonly isRead: boolean;
  readonly run: (store: ProcedureStore, reply: ReplyWriter) => void;
}

/** Its methods throw to end a run. A procedure must not catch that. */
export interface ProcedureStore {
  /** Log time, in milliseconds since 1970. */
  readonly nowMs: number;
  /** Executes a command in the database and the store of the client. */
  execute(command: SimpleCommand): SimpleAnswer;
  /** The same for a command whose keys have their prefix. */
  executeRaw(command: SimpleCommand): SimpleAnswer;
  /** Whether the user may use a key that the request does not name. */
  readonly mayUse: (key: Key) => boolean;
  /** Counts computation towards the budget of the run, in elements that are compared, hashed or encoded. */
  charge(elements: number): void;
  /** Ends the run with an error reply, and reverts its writes and those of its script or transaction. */
  abort(error: string): never;
}

/** The request is planned again after `wait` has ended or the system has reached the feature `level`. */
export type Postponed =
  | { readonly kind: 'postponed'; readonly wait: (done: () => void) => void; readonly isPause?: true }
  | { readonly kind: 'postponed'; readonly level: number };

/** A script, a procedure, or a command that shares a transaction with one. */
export interface ProgramPart {
  readonly step: Step;
  /** With their prefix. They decide the cell. */
  readonly keys: readonly Key[];
  readonly isRead: boolean;
  readonly source?: string;
}

/** Answered without the store, after all earlier replies. */
export interface Say {
  readonly kind: 'say';
  readonly say: (reply: ReplyWriter) => void;
  /** Work that must end before the reply. It starts when the store has executed the client's earlier commands. */
  readonly prepare?: (done: () => void) => void;
  /** No other command of the client runs at the same time. */
  readonly isExclusive?: boolean;
  /** The channels and patterns for which the user needs a permission. */
  readonly topics?: readonly Topic[];
}

/** The request is invalid. */
export interface Failure {
  readonly kind: 'fail';
  readonly error: string;
  /** The command cannot be queued for EXEC, and EXEC will refuse the transaction. */
  readonly abortsTransaction?: boolean;
  /** The delay before the reply, after a wrong password. */
  readonly delayMs?: number;
}

/** Sent to the store. */
export interface Ask {
  readonly kind: 'ask';
  readonly command: Command;
  readonly renderReply: RenderReply;
  /** The command for the first attempt: a script without its sources. */
  readonly encoded?: Bytes | undefined;
  /** Set if the keys of the command have their prefix already: the keys for which the user needs a permission. */
  readonly ownKeys?: readonly Key[];
  readonly needsAllKeys?: boolean;
  /** Set for a script or a procedure. */
  readonly part?: ProgramPart | undefined;
  /** For paged commands: returns the command for the next page, or undefined after the last answer. */
  readonly next?: (answer: Answer) => Command | undefined;
  /** Returns the plan to go on with if the command needs one cell and its keys lie in several. Needs `next`. */
  readonly ifApart?: () => Ask;
  /** Returns the plan to go on with, if the command only reads what the choice depends on. Needs `next`. */
  readonly choose?: (answer: Answer) => Ask;
  /**
   * For blocking commands: how long to wait while the answer is `missing`. The command is sent again when an element
   * may have arrived. Inside a transaction it does not wait.
   */
  readonly waitMs?: number;
  /** Work that must end between the last answer and the reply. */
  readonly afterAnswer?: (answer: Answer, done: () => void) => void;
  /** The delay before the command is sent, for a password that may be wrong. */
  readonly delayMs?: number;
  /** The command is about the system's own records, which users reach only through commands such as ACL. */
  readonly isRecord?: boolean;
  /** The reply lists only the keys that the user may use. */
  readonly isFiltered?: boolean;
  /** Set for a call of the client library, whose reply does not wait for earlier ones. */
  readonly call?: ClientCall;
}

/** `read`: the reply may be large. `write`: it is short. `poll`: a request for changes that waits for one. */
export type CallClass = 'read' | 'write' | 'poll';

/** The options with which a call of the client library goes to the store. */
export interface ClientCall extends Pick<Call, 'encoded' | 'timeoutMs' | 'maxStalenessMs' | 'isEventual' | 'commit'> {
  readonly callClass: CallClass;
  /** Returns the plan of the reply if the store gave no answer. */
  planFailure(failure: Exclude<Reply, { readonly kind: 'done' }>): ReadyPlan;
}

export function fail(error: string): Failure {
  return { kind: 'fail', error };
}

export const longPattern = fail(`ERR pattern is longer than ${patternBytesMax} bytes`);

export function replyWith(what: (reply: ReplyWriter) => void): Say {
  return { kind: 'say', say: what };
}

export function ask(command: Command, renderReply: RenderReply): Ask {
  return { kind: 'ask', command, renderReply };
}

export function otherPlanAfter(reply: Reply, plan: ReadyPlan): Ask | undefined {
  if (plan.kind !== 'ask') return undefined;
  if (reply.kind === 'done') return plan.choose?.(reply.answer);

  return reply.kind === 'refused' && reply.blockedBy === 'apart' ? plan.ifApart?.() : undefined;
}

/** A plan whose reply is written from the result of `start`. */
export function deferred<T>(
  start: (done: (result: T) => void) => void,
  say: (reply: ReplyWriter, result: T) => void,
): Say {
  let result: T;
  const prepare = (done: () => void): void =>
    start((value) => {
      result = value;
      done();
    });
  return { kind: 'say', prepare, say: (reply) => say(reply, result) };
}

export const sayOk: Say = replyWith((reply) => reply.ok());

export const noRecords = 'CLUSTERDOWN the records of the system are unavailable. Try again';
export const tooOld = noCommand(
  'ERR this command is available when all peers run the version of this one. Upgrade the others: selfman status shows their versions',
);
export const syntaxError = fail('ERR syntax error');
export const tooLongValue = fail('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
export const notAnInteger = fail('ERR value is not an integer or out of range');

export function noCommand(error: string): Failure {
  return { kind: 'fail', error, abortsTransaction: true };
}

export function invalidExpiry(name: string): Failure {
  return fail(`ERR invalid expire time in '${name}' command`);
}

export function wrongArity(name: string): Failure {
  return fail(`ERR wrong number of arguments for '${name}' command`);
}

export function sayKeys(keys: readonly Key[]): Plan {
  return replyWith((reply) => {
    reply.array(keys.length);
    for (const key of keys) reply.bulkKey(key);
  });
}
