/* Replaces the clocks, timers and random numbers of Node. Code outside of a simulation still gets the real ones. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import type { Random } from '../../foundation/base/index.ts';
import { currentPlace, type VirtualProcess } from './scheduler.ts';
import { VirtualTimer } from './virtualTimer.ts';

type AnyFunction = (...args: never[]) => unknown;
/** Returns `useOriginal` for arguments that it does not handle. */
type Replacement = (process: VirtualProcess, ...args: never[]) => unknown;
type TimerKind = 'timeout' | 'interval' | 'immediate';

export const testProcessName = 'test';
const useOriginal = Symbol('use the original');
/** Node takes a longer delay for 1 ms. A test should not notice that only in production. */
const delayMsMax = 2 ** 31 - 1;

let users = 0;
let restorers: (() => void)[] = [];
let installed = { Date, setTimeout };

/** Returns the function that ends this use. Simulations may overlap. */
export function useVirtualGlobals(): () => void {
  if (users++ === 0) {
    restorers = [...replaceClocks(), ...replaceTemporal(), ...replaceTimers(), ...replaceRandomness(), replaceDigest()];
    installed = { Date, setTimeout };
    syncBuiltinESMExports();
  }

  return () => {
    if (--users > 0) return;

    for (const restore of restorers.reverse()) restore();
    syncBuiltinESMExports();
  };
}

/** Whether the fake timers of a test runner hide the virtual ones. */
export function areGlobalsHidden(): boolean {
  return installed.Date !== Date || installed.setTimeout !== setTimeout;
}

function simulatedProcess(): VirtualProcess | undefined {
  const process = currentPlace.getStore()?.process;
  return process?.scheduler.isOver ? undefined : process;
}

/** Code outside of a simulation still gets the original. Returns the function that puts that back. */
export function replace(holder: object, name: string, replacement: Replacement): () => void {
  return install(holder, name, {
    apply(original, self, args) {
      const process = simulatedProcess();
      const result = process === undefined ? useOriginal : replacement(process, ...(args as never[]));
      return result === useOriginal ? Reflect.apply(original, self, args) : result;
    },
  });
}

function install(holder: object, name: string, traps: ProxyHandler<AnyFunction>): () => void {
  return define(holder, name, new Proxy(Reflect.get(holder, name) as AnyFunction, traps));
}

function define(holder: object, name: string, value: unknown): () => void {
  const before = Object.getOwnPropertyDescriptor(holder, name);
  Object.defineProperty(holder, name, {
    value,
    configurable: true,
    writable: true,
    enumerable: before?.enumerable ?? false,
  });

  return () => {
    // Fake timers have replaced our value and will restore it. Outside a simulation it calls the original.
    if (Reflect.get(holder, name) !== value) return;

    if (before === undefined) Reflect.deleteProperty(holder, name);
    else Object.defineProperty(holder, name, before);
  };
}

function replaceClocks(): (() => void)[] {
  const construct: ProxyHandler<AnyFunction>['construct'] = (original, args, subclass) => {
    const process = args.length === 0 ? simulatedProcess() : undefined;
    return Reflect.construct(original, process === undefined ? args : [process.scheduler.nowMs], subclass);
  };

  return [
    replace(Date, 'now', ({ scheduler }) => scheduler.nowMs),
    replace(performance, 'now', ({ scheduler }) => scheduler.elapsedMs),
    install(globalThis, 'Date', { construct, apply: () => new Date().toString() }),
    define(Date.prototype, 'constructor', Date),
  ];
}

function replaceTemporal(): (() => void)[] {
  const { Now } = Temporal;
  const instant = ({ scheduler }: VirtualProcess): Temporal.Instant =>
    Temporal.Instant.fromEpochMilliseconds(scheduler.nowMs);
  const zoned = (process: VirtualProcess, zone: Temporal.TimeZoneLike = Now.timeZoneId()): Temporal.ZonedDateTime =>
    instant(process).toZonedDateTimeISO(zone);

  return [
    replace(Now, 'instant', instant),
    replace(Now, 'zonedDateTimeISO', zoned),
    replace(Now, 'plainDateTimeISO', (process, zone) => zoned(process, zone).toPlainDateTime()),
    replace(Now, 'plainDateISO', (process, zone) => zoned(process, zone).toPlainDate()),
    replace(Now, 'plainTimeISO', (process, zone) => zoned(process, zone).toPlainTime()),
  ];
}

function replaceTimers(): (() => void)[] {
  const clear: Replacement = (_process, timer: unknown) =>
    timer instanceof VirtualTimer ? void timer.close() : useOriginal;
  const withDelay =
    (kind: TimerKind): Replacement =>
    (process, run: (...args: unknown[]) => void, delayMs: unknown, ...args: unknown[]) =>
      startTimer(process, kind, delayMs, () => run(...args));
  const immediate: Replacement = (process, run: (...args: unknown[]) => void, ...args: unknown[]) =>
    startTimer(process, 'immediate', 0, () => run(...args));

  const withCallbacks = [globalThis, timers].flatMap((holder) => [
    replace(holder, 'setTimeout', withDelay('timeout')),
    replace(holder, 'setInterval', withDelay('interval')),
    replace(holder, 'setImmediate', immediate),
    ...['clearTimeout', 'clearInterval', 'clearImmediate'].map((name) => replace(holder, name, clear)),
  ]);

  return [
    ...withCallbacks,
    replace(timerPromises, 'setTimeout', (process, delayMs, value, options) =>
      sleep(process, 'timeout', delayMs, value, options),
    ),
    replace(timerPromises, 'setImmediate', (process, value, options) => sleep(process, 'immediate', 0, value, options)),
    replace(AbortSignal, 'timeout', timeoutSignal),
  ];
}

function startTimer(process: VirtualProcess, kind: TimerKind, given: unknown, run: () => void): VirtualTimer {
  const wantedMs = Math.trunc(Number(given));
  const timeoutMs = wantedMs >= 1 && wantedMs <= delayMsMax ? wantedMs : 1;
  const isRepeated = kind === 'interval';
  const isAwaited = process.name === testProcessName && !isRepeated;

  return new VirtualTimer({ process, delayMs: kind === 'immediate' ? 0 : timeoutMs, isRepeated, isAwaited, run });
}

function sleep(
  process: VirtualProcess,
  kind: TimerKind,
  delayMs: unknown,
  value: unknown,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = startTimer(process, kind, delayMs, () => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    const abort = (): void => {
      timer.close();
      const error = new Error('The operation was aborted', { cause: signal?.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };

    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

function timeoutSignal(process: VirtualProcess, delayMs: number): AbortSignal {
  const controller = new AbortController();
  const abort = (): void =>
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));

  startTimer(process, 'timeout', delayMs, abort).unref();
  return controller.signal;
}

function replaceRandomness(): (() => void)[] {
  const randomBytes: Replacement = ({ random }, size: number, callback: unknown) =>
    callback === undefined ? fill(random, Buffer.alloc(size)) : useOriginal;
  const randomInt: Replacement = ({ random }, first: number, second: unknown, callback: unknown) => {
    if (typeof second === 'function' || callback !== undefined) return useOriginal;
    return typeof second === 'number' ? random.between(first, second - 1) : random.below(first);
  };

  return [
    replace(Math, 'random', ({ random }) => random.fraction()),
    replace(crypto, 'randomBytes', randomBytes),
    replace(crypto, 'randomInt', randomInt),
    replace(crypto, 'randomUUID', randomUuid),
    replace(globalThis.crypto, 'randomUUID', randomUuid),
    replace(globalThis.crypto, 'getRandomValues', ({ random }, view: ArrayBufferView) => fill(random, view)),
  ];
}

/** Node hashes in another thread, whose result cannot arrive in virtual time. */
function replaceDigest(): () => void {
  return replace(crypto.webcrypto.subtle, 'digest', (_process, algorithm: unknown, data: unknown) => {
    if (algorithm !== 'SHA-256' || !(data instanceof Uint8Array)) return useOriginal;

    return Promise.resolve(new Uint8Array(crypto.createHash('sha256').update(data).digest()).buffer);
  });
}

function randomUuid({ random }: VirtualProcess): string {
  const variant = random.pick(['8', '9', 'a', 'b']);
  return [random.hex(8), random.hex(4), `4${random.hex(3)}`, variant + random.hex(3), random.hex(12)].join('-');
}

function fill<T extends ArrayBufferView>(random: Random, view: T): T {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  for (let i = 0; i < bytes.length; i++) bytes[i] = random.below(256);
  return view;
}
