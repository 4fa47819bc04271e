import {
  type Bytes,
  bool,
  bytes,
  f64,
  type Infer,
  key,
  list,
  optional,
  parse,
  record,
  text,
  u8,
  u32,
  union,
  variant,
} from '../../../foundation/base/index.ts';
import { answer, simpleCommand } from '../../../store/command/index.ts';

// The content of the command `script` and of the answer `ran`. They travel between gateways and are kept with the
// results of a session, so a change needs a feature level.

const luaFields = { database: u8, sha: text, isReadOnly: bool, isOutOfMemory: bool, keys: list(key), args: list(key) };

const step = union({
  /** A command of a transaction, with its key prefix. */
  command: variant(1, { command: simpleCommand }),
  /** A Redis command that is a procedure. */
  request: variant(2, { database: u8, words: list(key) }),
  lua: variant(3, luaFields),
  /** `sha` is that of its library. */
  function: variant(4, { ...luaFields, name: key }),
});
export type Step = Infer<typeof step>;

/** Steps that are executed atomically on behalf of a client. */
export const program = record({
  user: text,
  /** The rules of the user, as JSON. Missing in a system without users, and for a store. */
  rules: optional(text),
  space: key,
  protocol: u8,
  seed: u32,
  /** The keys of WATCH, with their prefix. */
  checks: list(record({ key, version: f64 })),
  steps: list(step),
});
export type Program = Infer<typeof program>;

const stepResult = union({ answer: variant(1, { answer }), reply: variant(2, { bytes }) });
export type StepResult = Infer<typeof stepResult>;

const message = record({ topic: key, payload: bytes });
export type Message = Infer<typeof message>;

/** A command inside a script that got an error, for the statistics of INFO. */
const failure = record({ name: text, code: key, isRejected: bool });
export type CallFailure = Infer<typeof failure>;

export const programResult = union({
  /** `messages` are published by the peer of the client, after the commit. */
  done: variant(1, { steps: list(stepResult), messages: list(message), failures: list(failure) }),
  /** A watched key has changed. */
  conflict: variant(2, {}),
  aborted: variant(3, { error: key }),
});
export type ProgramResult = Infer<typeof programResult>;

export function programResultOf(encoded: Bytes): ProgramResult {
  const parsed = parse(programResult, encoded);
  return parsed.ok ? parsed.value : { kind: 'aborted', error: `ERR the result cannot be read: ${parsed.error}` };
}
