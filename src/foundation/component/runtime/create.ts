import { assert } from '../../base/index.ts';
import type { AnyDefinition, AnyHandle, CreateOptions, Handle, LifecycleState } from '../definition.ts';
import type { Ports } from '../port.ts';
import { blueprintOf } from './blueprint.ts';
import { Instance } from './instance.ts';
import type { Runtime } from './runtime.ts';
import type { PortSide, RuntimePort } from './runtimePort.ts';

/** Creates a component and sets it up. It starts at once if its owner is active. */
export function create(
  system: Runtime,
  owner: Instance | undefined,
  definition: AnyDefinition,
  init: unknown,
  options: CreateOptions,
): RuntimeHandle {
  const instance = make(system, owner, definition, init, options);
  if (owner?.state === 'active') instance.start();
  return new RuntimeHandle(instance);
}

/** Creates a component that stays passive. */
export function make(
  system: Runtime,
  owner: Instance | undefined,
  definition: AnyDefinition,
  init: unknown,
  options: CreateOptions,
): Instance {
  const instance = new Instance(system, owner, definition, init, options);
  if (owner !== undefined) {
    assert(owner.state !== 'destroyed', () => `${owner.path} was killed: it cannot create ${instance.name}`);
    const isFree = owner.childNamed(instance.name) === undefined;
    assert(isFree, () => `${instance.path} already exists: use another name`);
  }

  try {
    instance.setUp();
  } catch (error) {
    instance.kill();
    throw error;
  }

  if (owner === undefined) system.roots.add(instance);
  else owner.adopt(instance);
  system.markChanged(instance);
  return instance;
}

/** The handle of a component. Its methods also work when they are detached from it. */
export class RuntimeHandle implements Handle<Ports, Ports> {
  readonly #instance: Instance;
  #provides: Readonly<Record<string, PortSide>> | undefined = undefined;
  #requires: Readonly<Record<string, PortSide>> | undefined = undefined;

  constructor(instance: Instance) {
    this.#instance = instance;
  }

  static instanceOf(handle: RuntimeHandle): Instance {
    return handle.#instance;
  }

  get path(): string {
    return this.#instance.path;
  }

  get state(): LifecycleState {
    return this.#instance.state;
  }

  get provides(): Readonly<Record<string, PortSide>> {
    return (this.#provides ??= facesOf(this.#instance, 'provides', (runtimePort) => runtimePort.outer));
  }

  get requires(): Readonly<Record<string, PortSide>> {
    return (this.#requires ??= facesOf(this.#instance, 'requires', (runtimePort) => runtimePort.outer));
  }

  get attributes(): object {
    return new (blueprintOf(this.#instance.definition).attributes.Outer)(this.#instance);
  }

  get start(): () => void {
    return () => this.#instance.start();
  }

  get stop(): () => void {
    return () => this.#instance.stop();
  }

  get kill(): () => void {
    return () => this.#instance.kill();
  }
}

export function instanceBehind(handle: AnyHandle): Instance {
  assert(handle instanceof RuntimeHandle, () => `${handle.path} is not a component handle`);
  return RuntimeHandle.instanceOf(handle);
}

/** An object with one property for each port, by the port's name. */
export function facesOf<T>(
  { runtimePorts }: Instance,
  kind: 'provides' | 'requires',
  make: (runtimePort: RuntimePort) => T,
): Readonly<Record<string, T>> {
  const result: Record<string, T> = {};
  for (const runtimePort of runtimePorts)
    if (runtimePort.plan.kind === kind) result[runtimePort.plan.name] = make(runtimePort);
  return result;
}
