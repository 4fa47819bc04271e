import type { FunctionInfo, ScriptHost } from '../host.ts';
import {
  commandStackWords,
  copiedBytesMax,
  flatBytesMin,
  heapCheckSteps,
  pollSteps,
  shallowCallsMax,
  stringBytesMax,
} from '../limits.ts';
import { MemoryWatch } from './memoryWatch.ts';
import type { LuaFunction, Value } from './values.ts';

/** A place in the source where an operation can fail or call a function. */
export interface Site {
  /** The chunk name, like `@user_script`. */
  readonly source: string;
  readonly line: number;
  /** The prefix of error messages, like `user_script:3: `. */
  readonly where: string;
  /** The names of the operands, like `local 'x'`. Empty for an operand without a name. */
  readonly left: string;
  readonly right: string;
  readonly isTailCall: boolean;
}

/** The site of everything that a library function does. */
export const nativeSite: Site = { source: '=[C]', line: -1, where: '', left: '', right: '', isTailCall: false };

/** An error that `pcall` catches. It is no `Error`, because a stack trace is slow to collect. */
export class LuaError {
  readonly value: Value;
  readonly site: Site;
  constructor(value: Value, site: Site) {
    this.value = value;
    this.site = site;
  }
}

/** The end of a run at a limit. No script can catch it. */
export class Abort {
  readonly error: string;
  constructor(reason: string) {
    this.error = `ERR Script aborted, its writes were discarded: ${reason}`;
  }
}

export interface Registration {
  readonly info: FunctionInfo;
  readonly callback: LuaFunction;
}

/** The state of the current run. Runs never overlap, so all scripts share the libraries and this object. */
export const run = {
  host: undefined as ScriptHost | undefined,
  /** Steps until the next poll. Generated code decrements it. */
  fuel: 0,
  stepsSinceHeapCheck: 0,
  /** All allocations, garbage included. */
  bytes: 0,
  replyBytes: 0,
  depth: 0,
  /** The site of each active call, up to `depth`. */
  sites: [] as Site[],
  protocol: 2 as 2 | 3,
  seed: 0,
  /** The functions that a library has registered, by name in lower case. Set only while its main chunk runs. */
  registered: undefined as Map<string, Registration> | undefined,
  /** State that libraries create on demand. */
  attachments: undefined as Map<object, unknown> | undefined,
};

export function beginRun(host: ScriptHost, seed: number): void {
  run.host = host;
  run.fuel = pollSteps;
  run.stepsSinceHeapCheck = run.bytes = run.replyBytes = run.depth = 0;
  run.protocol = 2;
  run.seed = seed;
}

export function endRun(): void {
  run.host = run.attachments = run.registered = undefined;
}

/** Returns the value that `create` made for this run, and creates it at first use. */
export function perRun<T>(create: () => T): T {
  const attachments = (run.attachments ??= new Map());
  if (!attachments.has(create)) attachments.set(create, create());
  return attachments.get(create) as T;
}

export function poll(): void {
  const host = run.host!;
  const steps = pollSteps - run.fuel;
  run.fuel = pollSteps;
  host.charge(steps);

  run.stepsSinceHeapCheck += steps;
  if (run.stepsSinceHeapCheck < heapCheckSteps) return;

  run.stepsSinceHeapCheck = 0;
  if (isOutOfMemory(host)) throw new Abort(`it exceeded the memory limit of ${host.memoryBytesMax} bytes`);
}

/** The heap also grows by the writes of commands, so the run's own allocations must be above the limit too. */
function isOutOfMemory({ heap, memoryBytesMax }: ScriptHost): boolean {
  if (run.bytes <= memoryBytesMax) return false;
  return heap === undefined || perRun(newMemoryWatch).isExceeded();
}

function newMemoryWatch(): MemoryWatch {
  const { heap, memoryBytesMax } = run.host!;
  return new MemoryWatch(heap!, memoryBytesMax);
}

/** Counts work. Call it before the work, so that too much of it never starts. */
export function charge(steps: number): void {
  if ((run.fuel -= steps) < 0) poll();
}

/** Counts memory, and the work of filling it. */
export function allocate(bytes: number): void {
  run.bytes += bytes;
  charge(Math.floor(bytes / 8));
}

export function checkLength(length: number): void {
  if (length > stringBytesMax) throw new Abort(`it exceeded the memory limit of ${stringBytesMax} bytes for a string`);
}

export function allocateString(length: number): void {
  checkLength(length);
  allocate(length + 16);
}

export function checkCopied(bytes: number): void {
  if (bytes > copiedBytesMax)
    throw new Abort(`it exceeded the memory limit of ${copiedBytesMax} bytes for a command or a reply`);
}

/** A slice keeps its whole string alive, so a small part of a long one is copied. */
export function partOf(text: string, start: number, end: number): string {
  const part = text.slice(start, end);
  const isShared = text.length < flatBytesMin || 2 * part.length >= text.length;
  allocateString(isShared ? Math.min(part.length, 16) : part.length);
  return isShared ? part : ` ${part}`.slice(1);
}

const anyStart = /^/;

/** The engine joins strings lazily, and could copy many of them between two checks of the heap. A match forces the copy. */
export function flattened(text: string): string {
  if (text.length >= flatBytesMin) anyStart.test(text);
  return text;
}

export function tooDeep(): Abort {
  return new Abort('stack overflow');
}

const stackFiller: undefined[] = Array(commandStackWords).fill(undefined);

/** Overflows the stack now if little of it is left. An overflow inside a command would leave half a write in the store. */
export function reserveStack(): void {
  if (run.depth > shallowCallsMax) Reflect.apply(() => {}, undefined, stackFiller);
}

/** Whether the JavaScript engine threw because its stack was full. Firefox has an error class of its own. */
export function isStackOverflow(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return error.name === 'InternalError' || (error instanceof RangeError && error.message.includes('call stack'));
}

/** Returns the site that called the running library function. */
export function caller(): Site {
  return run.sites[run.depth - 1] ?? nativeSite;
}

/** Raises an error with the position of `site`. */
export function fail(message: string, site: Site = caller()): never {
  allocateString(message.length);
  throw new LuaError(site.where + message, site === nativeSite ? caller() : site);
}
