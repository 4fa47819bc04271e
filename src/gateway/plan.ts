import type { Key } from '../base/index.ts';
import type { Answer, Command } from '../command/index.ts';
import type { Call, Reply } from '../router/index.ts';
import { patternBytesMax } from './limits.ts';
import type { ReplyWriter } from './protocol/replyWriter.ts';
import type { Topic } from './pubsub/topics.ts';

/** Writes an answer of the store as a Redis reply. */
export type RenderReply = (reply: ReplyWriter, answer: Answer) => void;

/** How a request is executed. It copies the arguments that it needs, because it outlives the bytes of the request. */
export type Plan = Say | Failure | Ask;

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
  /** For paged commands: returns the command for the next page, or undefined after the last answer. */
  readonly next?: (answer: Answer) => Command | undefined;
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
  planFailure(failure: Exclude<Reply, { readonly kind: 'done' }>): Plan;
}

export function fail(error: string): Failure {
  return { kind: 'fail', error };
}

export const longPattern = fail(`ERR pattern is longer than ${patternBytesMax} bytes`);

export function replyWith(what: (reply: ReplyWriter) => void): Plan {
  return { kind: 'say', say: what };
}

export function ask(command: Command, renderReply: RenderReply): Plan {
  return { kind: 'ask', command, renderReply };
}

export const sayOk: Plan = replyWith((reply) => reply.ok());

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
