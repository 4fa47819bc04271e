import {
  type Address,
  type Call,
  CallError,
  checkSize,
  defaultTimeoutMs,
  nameLengthMax,
  type Outcome,
  shown,
  valueBytesMax,
} from '../core/index.ts';
import { type HasCalls, isCallable } from './definition.ts';
import { decodeThrown, values } from './values.ts';

/** An instance, or a handler in it. */
export interface CallSender {
  call(call: Call, done: (outcome: Outcome) => void): void;
}

/** Throws unless the value is text that survives as UTF-8. */
export function checkText(text: string, subject: string): string {
  if (typeof text !== 'string') throw new TypeError(`The ${subject} must be a string, not ${shown(text)}.`);
  if (/\p{Cs}/u.test(text)) throw new TypeError(`The ${subject} ${shown(text)} has half a character.`);
  if (text.length <= nameLengthMax) return text;

  throw new CallError('tooLarge', `The ${subject} has ${text.length} characters, and the limit is ${nameLengthMax}.`);
}

export function addressOf(type: HasCalls, name: string): Address {
  if (!isCallable(type)) throw new TypeError(`Pass the result of callable(), not ${shown(type)}.`);
  return { type: type.name, name: checkText(name, 'name') };
}

/** Returns an object with one function for each key of `names`. */
export function functionsFor<T>(names: object, run: (name: string, args: unknown[]) => unknown): T {
  const functions: Record<string, unknown> = {};
  for (const name in names) functions[name] = (...args: unknown[]) => run(name, args);
  return functions as T;
}

/** `senderOf` is asked at each call, because a stub may be kept and used inside a handler. */
export function stubOf<T>(type: HasCalls, name: string, senderOf: () => CallSender): T {
  const to = addressOf(type, name);
  return functionsFor(type.calls, (method, args) => request(senderOf(), type, { to, action: 'call', method }, args));
}

export function request(
  sender: CallSender,
  { timeoutMs = defaultTimeoutMs }: HasCalls,
  { to, action, method }: Pick<Call, 'to' | 'action' | 'method'>,
  given: readonly unknown[],
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const args = checkSize(values.encode(given, 'arguments'), valueBytesMax, 'the arguments');

    sender.call({ to, action, method, args, timeoutMs }, (outcome) => {
      try {
        resolve(resultOf(outcome));
      } catch (thrown) {
        reject(thrown);
      }
    });
  });
}

function resultOf(outcome: Outcome): unknown {
  if (outcome.kind === 'returned') return values.decode(outcome.text);
  if (outcome.kind === 'thrown') throw decodeThrown(outcome.text);
  throw new CallError(outcome.kind === 'failed' ? outcome.problem : 'unknown', outcome.text ?? 'Invalid response.');
}
