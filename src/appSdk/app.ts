import { randomBytes } from 'node:crypto';
import { failure, type Result, success } from '../base/index.ts';
import { type Bridge, bridgeOf, json, type Store, type StoreView, textKey } from '../client/index.ts';
import type { AnyDefinition, Attributes, Definition, Ports } from '../component/index.ts';
import {
  type AppHost,
  AppInstance,
  callTimeoutMs,
  componentsMax,
  type LoopProgram,
  nameAdvice,
  namePattern,
  problemOfDefinition,
  textOfThrown,
  usualTiming,
} from './core/index.ts';
import type { Loop } from './loop.ts';

/** One instance of an application. It keeps the program running until `close`, or until its client is closed. */
export interface App {
  /**
   * Offers to run a loop under a name. Every instance makes the same call, and exactly one holds the loop. Throws a
   * `TypeError` for an invalid or repeated name.
   */
  run(name: string, loop: Loop): Promise<void>;
  /**
   * The same for a component whose state is JSON. `keepState` commits the state, and the next holder continues from it.
   * Rejects if the saved state cannot be converted to this version. Do not catch that: it ends the instance, so that
   * its release is rolled back.
   */
  run<P extends Ports, R extends Ports, I, S, A extends Attributes>(
    name: string,
    definition: Definition<P, R, I, S, A>,
    ...init: I extends void ? [] : [init: I]
  ): Promise<void>;
  /** Stops the loops and saves the components of this instance, so that others take over at once. Call it on SIGTERM. */
  close(): Promise<void>;
}

/** Joins the instances that use this store. Rejects if the store cannot be written. */
export async function openApp(view: StoreView): Promise<App> {
  if (typeof view?.as !== 'function') throw new TypeError('openApp needs a store: (await connect(url)).store.');

  const store = view.as(textKey, json());
  let refusal = '';
  const bridge = bridgeOf(store);
  const host = hostOf(bridge, (reason) => {
    refusal = reason;
    // After its client is closed, an instance can commit nothing, so its loops and components must stop.
    if (!bridge.isOver) return;
    void close();
    instance.abandon();
  });

  const name = (process.env['APP_INSTANCE'] ?? `process-${process.pid}`).replace(/[^\w.-]/g, '-').slice(0, 64);
  const instance = new AppInstance(host, name);
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> => (closed ??= new Promise((done) => instance.close(() => done())));

  if (!(await new Promise<boolean>((done) => instance.open(done)))) {
    void close();
    throw new Error(`Cannot open the application: ${refusal}.`);
  }

  const names = new Set<string>();
  const run = (name: string, definition: Loop | AnyDefinition, init?: unknown): Promise<void> => {
    const problem = closed ? 'the application is closed' : (problemOfName(name, names) ?? problemOfKind(definition));
    if (problem !== undefined) throw new TypeError(`Cannot run ${String(name)}: ${problem}.`);

    names.add(name);
    if ('type' in definition) return Promise.resolve(instance.runLoop(name, programOf(name, definition, store)));

    return new Promise((resolve, reject) =>
      instance.runComponent(name, { definition, init }, (reason) =>
        reason === undefined ? resolve() : reject(new Error(`Cannot run ${name}: ${reason}.`)),
      ),
    );
  };

  return { run: run as App['run'], close };
}

function problemOfName(name: unknown, used: ReadonlySet<string>): string | undefined {
  if (typeof name !== 'string' || !namePattern.test(name)) return `a name must have ${nameAdvice}`;
  if (used.has(name)) return 'this name runs already';
  return used.size < componentsMax ? undefined : `an instance may run ${componentsMax} loops and components`;
}

/** A loop is checked again, because a program may have changed a copy of it. */
function problemOfKind(definition: Partial<Loop & AnyDefinition> | undefined): string | undefined {
  if (typeof definition?.setup === 'function') return undefined;
  const { type, ...fields } = definition ?? {};
  return type === undefined ? 'pass the result of loop() or component()' : problemOfDefinition(fields);
}

function hostOf(bridge: Bridge, onRefusal: (reason: string) => void): AppHost {
  return {
    nowMs: Date.now,
    uniqueText: () => randomBytes(8).toString('hex'),
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      // The reads keep the program running until `close`. The timeouts of components cannot be cancelled then.
      if (delayMs > usualTiming.pollMs) timer.unref();
      return () => clearTimeout(timer);
    },
    call: (command, done) =>
      void bridge.call(command, callTimeoutMs).then((reply) => {
        done(reply.kind === 'done' ? reply.answer : undefined);
        if (reply.kind !== 'done') onRefusal(reply.kind === 'refused' ? reply.reason : 'the store does not answer');
      }),
  };
}

function programOf(name: string, rules: Loop, store: Store<string, unknown>): LoopProgram {
  return {
    type: rules.type,
    rules,
    measure: taskOf((signal) => rules.measure({ store, name, signal })),
    effect: rules.effect && ((output, token) => taskOf((signal) => rules.effect?.(output, { name, token, signal }))),
  };
}

function taskOf(work: (signal: AbortSignal) => unknown): LoopProgram['measure'] {
  return (done) => {
    const controller = new AbortController();
    let isDone = false;
    const end = (result: Result<unknown, string>): void => {
      isDone = true;
      if (!controller.signal.aborted) done(result);
    };

    (async () => work(controller.signal))().then(
      (value) => end(success(value)),
      (thrown) => end(failure(textOfThrown(thrown))),
    );
    return () => void (isDone || controller.abort());
  };
}
