import { must } from '../../base/index.ts';
import type { Channel } from '../channel.ts';
import type { AnyDefinition, AnyHandle, CreateOptions } from '../definition.ts';
import type { OccupyOptions } from '../occupation.ts';
import type { AnyPort, Outside } from '../port.ts';
import type { Ref } from '../ref.ts';
import { watchOwn } from './attributeValues.ts';
import { blueprintOf } from './blueprint.ts';
import { create, facesOf, instanceBehind } from './create.ts';
import type { Instance } from './instance.ts';
import type { EmitApi, OnApi } from './portView.ts';
import { connect, faceBehind, join } from './runtimeChannel.ts';
import { RuntimeOccupation } from './runtimeOccupation.ts';
import type { Handler, Listener, PortSide, RuntimePort } from './runtimePort.ts';

type ByName<T> = Readonly<Record<string, T>>;

/**
 * The argument of `setup`. Its parts are created at first use, since most components use few. Its methods also work
 * when they are detached from it.
 */
export class RuntimeContext {
  readonly #instance: Instance;
  #provides: ByName<InsideView> | undefined = undefined;
  #requires: ByName<InsideView> | undefined = undefined;

  constructor(instance: Instance) {
    this.#instance = instance;
  }

  get path(): string {
    return this.#instance.path;
  }

  get provides(): ByName<InsideView> {
    return (this.#provides ??= facesOf(this.#instance, 'provides', insideOf));
  }

  get requires(): ByName<InsideView> {
    return (this.#requires ??= facesOf(this.#instance, 'requires', insideOf));
  }

  get inner(): { readonly provides: ByName<PortSide>; readonly requires: ByName<PortSide> } {
    return {
      provides: facesOf(this.#instance, 'provides', (runtimePort) => runtimePort.inner),
      requires: facesOf(this.#instance, 'requires', (runtimePort) => runtimePort.inner),
    };
  }

  get attributes(): object {
    return new (blueprintOf(this.#instance.definition).attributes.Own)(this.#instance);
  }

  get create() {
    const owner = this.#instance;
    return (definition: AnyDefinition, init: unknown, options?: CreateOptions) =>
      create(owner.system, owner, definition, init, options ?? {});
  }

  get connect() {
    return (provided: Outside<AnyPort, '+'>, required: Outside<AnyPort, '-'>, options?: object) =>
      connect(provided, required, options ?? {});
  }

  get export() {
    return (port: Outside<AnyPort, '+' | '-'>, name: string) => exportAs(this.#instance, faceBehind(port), name);
  }

  get share() {
    return (handle: AnyHandle) => {
      this.#instance.share(instanceBehind(handle));
      this.#instance.system.markChanged(undefined);
    };
  }

  get attach() {
    return (provided: Outside<AnyPort, '+'>) => insideOf(this.#instance.attach(faceBehind(provided)));
  }

  get ref() {
    return (handler: Handler) => new RuntimeRef(this.#instance, handler);
  }

  get atTurnEnd() {
    const instance = this.#instance;
    return (handler: () => void) => instance.system.deferToTurnEnd(instance, handler);
  }

  get occupy() {
    return (work: string, event: unknown, options?: OccupyOptions) =>
      new RuntimeOccupation(this.#instance, work, event, options ?? {});
  }

  get keepState() {
    return () => this.#instance.keepState();
  }

  get onAttribute() {
    const instance = this.#instance;
    return (name: string, handler: Handler) => watchOwn(instance, name, new RuntimeRef(instance, handler));
  }

  get onStart() {
    return (hook: () => void) => this.#instance.onStart(hook);
  }

  get onStop() {
    return (hook: () => void) => this.#instance.onStop(hook);
  }

  get onEnd() {
    return (hook: () => void) => this.#instance.onEnd(hook);
  }
}

/** A port as its component sees it. Handlers are subscribed during `setup`, so the functions for it are not stored. */
class InsideView {
  readonly #runtimePort: RuntimePort;
  readonly emit: EmitApi;

  constructor(runtimePort: RuntimePort) {
    this.#runtimePort = runtimePort;
    this.emit = new runtimePort.plan.says.Emit(runtimePort);
  }

  get on(): OnApi {
    return new this.#runtimePort.plan.hears.On(this.#runtimePort);
  }
}

function exportAs(instance: Instance, portSide: PortSide, name: string): Channel {
  const kind = portSide.isPositive ? 'provides' : 'requires';
  const own = instance.runtimePorts.find(({ plan }) => plan.kind === kind && plan.name === name);
  const { inner } = must(
    own,
    () => `${instance.path} ${kind} no port ${name}: ${portSide.path} cannot be exported under that name`,
  );
  return portSide.isPositive ? join(portSide, inner, undefined) : join(inner, portSide, undefined);
}

function insideOf(runtimePort: RuntimePort): InsideView {
  return new InsideView(runtimePort);
}

/** A reference to a handler. Events are dropped if the component has been set up again since. */
class RuntimeRef implements Ref<unknown> {
  readonly #instance: Instance;
  readonly #generation: number;
  readonly #handler: Handler;
  readonly #listener: Listener;

  constructor(instance: Instance, handler: Handler) {
    this.#instance = instance;
    this.#generation = instance.generation;
    this.#handler = handler;
    this.#listener = this.#listenerOf((event) => this.#run(event));
  }

  get tell() {
    return (event: unknown): void => this.#instance.system.enqueue(this.#listener, event);
  }

  get tellIf() {
    return (event: unknown, isWanted: () => boolean): void => {
      const run = (wanted: unknown): void => {
        if (isWanted()) this.#run(wanted);
      };
      this.#instance.system.enqueue(this.#listenerOf(run), event);
    };
  }

  #listenerOf(run: Handler): Listener {
    return { component: this.#instance, name: 'ref', run };
  }

  #run(event: unknown): void {
    if (this.#instance.generation === this.#generation) this.#handler(event);
  }
}
