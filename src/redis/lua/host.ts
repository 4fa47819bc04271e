/** A reply of the Redis protocol. Strings are byte strings: one char (0 to 255) a byte. */
export type Resp =
  /** The text of an error has no leading `-`. */
  | { kind: 'simple' | 'error' | 'bulk' | 'double' | 'bigNumber'; text: string }
  | { kind: 'verbatim'; format: string; text: string }
  | { kind: 'integer'; value: number | bigint }
  | { kind: 'boolean'; value: boolean }
  | { kind: 'nil' }
  /** The items of a map are key, value, key, value and so on. */
  | { kind: 'array' | 'set' | 'map'; items: readonly Resp[] };

/** An exception of any method passes through every `pcall` and ends the run. No method may start another run. */
export interface ScriptHost {
  /** Executes a command for `redis.call` and `redis.pcall`. `protocol` is the one set by `redis.setresp`. */
  call(words: readonly string[], protocol: 2 | 3): Resp;
  /** Answers `redis.acl_check_cmd`. A string is the error text for an unknown command. */
  mayCall(words: readonly string[]): boolean | string;
  log(level: number, text: string): void;
  /** Reports work, every few thousand steps and after each command. The host throws to end a run that does too much. */
  charge(steps: number): void;
  /** The live memory that a run may have. */
  readonly memoryBytesMax: number;
  /** Without it, garbage counts as live. */
  readonly heap: Heap | undefined;
}

/** The flags of scripts and functions, in the order of Redis. */
export const scriptFlags: readonly string[] = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
];

/** A function of a library, as FUNCTION LIST shows it. */
export interface FunctionInfo {
  readonly name: string;
  readonly description?: string | undefined;
  readonly flags: readonly string[];
}

/** The heap of the JavaScript engine. */
export interface Heap {
  /** Includes garbage. */
  usedBytes(): number;
  collectGarbage(): void;
}
