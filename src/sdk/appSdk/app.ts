import type { AnyDefinition, AnyEvents, Attributes, Definition, Ports } from '../../foundation/component/index.ts';
import { type Bridge, bridgeOf, json, type Store, type StoreView, textKey } from '../client/index.ts';
import { Callables, type Components } from './callable/callables.ts';
import { type AnyCalls, type Callable, type HasCalls, isCallable } from './callable/definition.ts';
import {
  type AppHost,
  AppInstance,
  callTimeoutMs,
  componentsMax,
  nameAdvice,
  namePattern,
  problemOfDefinition,
  typesMax,
} from './core/index.ts';
import { type Environment, processEnvironment } from './environment.ts';
import { errorLog, type OnError } from './errorLog.ts';
import type { Loop } from './loop.ts';
import { programOf } from './loopProgram.ts';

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
  /**
   * Serves a share of the components of a type, and returns all of them. Every instance makes the same call. Rejects
   * if the stored states cannot be converted to this version, like `run`.
   */
  serve<S, C extends AnyCalls, E extends AnyEvents>(type: Callable<S, C, E>): Promise<Components<C, E>>;
  /** Returns the components of a type that other instances serve. */
  use<C extends AnyCalls, E extends AnyEvents>(type: HasCalls<C, E>): Components<C, E>;
  /**
   * Stops the loops and saves the components of this instance, so that others take over at once. Call it on SIGTERM.
   * Rejects at the end if the state of a component was too large or no JSON.
   */
  close(): Promise<void>;
}

/** Options of `openApp`. */
export interface AppOptions {
  /** Gets the exceptions of loops, components and listeners. By default they are printed to standard error. */
  readonly onError?: OnError;
}

/** Joins the instances that use this store. Rejects if the store cannot be written. */
export async function openApp(view: StoreView, options: AppOptions = {}): Promise<App> {
  if (typeof view?.as !== 'function') throw new TypeError('openApp needs a store: (await connect(url)).store.');

  return openAppIn(processEnvironment(), view, options);
}

export async function openAppIn(environment: Environment, view: StoreView, { onError }: AppOptions): Promise<App> {
  const app = new OpenApp(environment, view.as(textKey, json()), errorLog(onError));
  await app.open();

  return {
    run: app.run.bind(app) as App['run'],
    serve: app.serve.bind(app),
    use: app.use.bind(app),
    close: app.close.bind(app),
  };
}

class OpenApp {
  readonly #store: Store<string, unknown>;
  readonly #host: AppHost;
  readonly #instance: AppInstance;
  readonly #environment: Environment;
  /** Loops, components and types share their names, because `why` and paths use them. */
  readonly #names = new Set<string>();
  #servedTypes = 0;
  /** Created at first use. */
  #callables: Callables | undefined;
  #lastRefusal = '';
  /** Resolves to the reasons why states were lost. */
  #closed: Promise<readonly string[]> | undefined;

  constructor(environment: Environment, store: Store<string, unknown>, onError: AppHost['onError']) {
    this.#environment = environment;
    this.#store = store;
    this.#host = hostOf(environment, bridgeOf(store), onError, (reason) => this.#onRefusal(reason));
    this.#instance = new AppInstance(this.#host, environment.instance);
  }

  async open(): Promise<void> {
    if (await new Promise<boolean>((done) => this.#instance.open(done))) return;

    this.#closed ??= this.#closeParts();
    throw new Error(`Cannot open the application: ${this.#lastRefusal}.`);
  }

  run(name: string, definition: Loop | AnyDefinition, init?: unknown): Promise<void> {
    this.#check(`run ${String(name)}`, problemOfName(name, this.#names) ?? problemOfKind(definition));
    this.#names.add(name);

    if ('type' in definition)
      return Promise.resolve(this.#instance.runLoop(name, programOf(name, definition, this.#store, this.#host)));

    return new Promise((resolve, reject) =>
      this.#instance.runComponent(name, { definition, init }, (reason) =>
        reason === undefined ? resolve() : reject(new Error(`Cannot run ${name}: ${reason}.`)),
      ),
    );
  }

  async serve<S, C extends AnyCalls, E extends AnyEvents>(type: Callable<S, C, E>): Promise<Components<C, E>> {
    const components = this.use(type);
    const excess = this.#servedTypes < typesMax ? undefined : `an instance may serve ${typesMax} types`;
    this.#check(`serve ${type.name}`, problemOfName(type.name, this.#names) ?? excess);
    this.#names.add(type.name);
    this.#servedTypes++;

    await this.#callables!.serve(type);
    return components;
  }

  use<C extends AnyCalls, E extends AnyEvents>(type: HasCalls<C, E>): Components<C, E> {
    this.#check('use the component', isCallable(type) ? undefined : 'pass the result of callable()');

    if (this.#callables === undefined) {
      this.#callables = new Callables(this.#store, this.#host, this.#environment);
      this.#instance.attach(this.#callables.core);
    }

    return this.#callables.componentsOf(type);
  }

  async close(): Promise<void> {
    const problems = await (this.#closed ??= this.#closeParts());
    if (problems.length > 0) throw new Error(`The application is closed, but ${problems.join('; ')}.`);
  }

  async #closeParts(): Promise<readonly string[]> {
    const saved = new Promise<readonly string[]>((done) => this.#instance.close(done));
    await this.#callables?.close();
    return saved;
  }

  #check(action: string, problem: string | undefined): void {
    const reason = this.#closed === undefined ? problem : 'the application is closed';
    if (reason !== undefined) throw new TypeError(`Cannot ${action}: ${reason}.`);
  }

  #onRefusal(reason: string): void {
    this.#lastRefusal = reason;
    if (!bridgeOf(this.#store).isOver) return;

    // After its client is closed, an instance can commit nothing, so its loops and components must stop.
    this.#closed ??= this.#closeParts();
    this.#instance.abandon();
    this.#callables?.core.abandon();
  }
}

function problemOfName(name: unknown, used: ReadonlySet<string>): string | undefined {
  if (typeof name !== 'string' || !namePattern.test(name)) return `a name must have ${nameAdvice}`;
  if (used.has(name)) return 'this name runs already';
  return used.size < componentsMax ? undefined : `an instance may run ${componentsMax} loops and components`;
}

/** A loop is checked again, because a program may have changed a copy of it. */
function problemOfKind(definition: Partial<Loop & AnyDefinition> | undefined): string | undefined {
  if (isCallable(definition as unknown)) return 'use app.serve for the result of callable()';
  if (typeof definition?.setup === 'function') return undefined;
  const { type, ...fields } = definition ?? {};
  return type === undefined ? 'pass the result of loop() or component()' : problemOfDefinition(fields);
}

function hostOf(
  { nowMs, steadyMs, uniqueText, after }: Environment,
  bridge: Bridge,
  onError: AppHost['onError'],
  onRefusal: (reason: string) => void,
): AppHost {
  return {
    onError,
    nowMs,
    steadyMs,
    uniqueText,
    after,
    call: (command, done, options) =>
      void bridge.call(command, callTimeoutMs, options).then((reply) => {
        if (reply.kind === 'done') return done(reply.answer);

        const refusal = reply.kind === 'refused' ? { ...reply, isDenied: reply.blockedBy === 'denied' } : undefined;
        done(undefined, refusal);
        onRefusal(refusal?.reason ?? 'the store does not answer');
      }),
  };
}
