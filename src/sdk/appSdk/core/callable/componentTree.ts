import {
  type AnyDefinition,
  type Attributes,
  type Context,
  component,
  type Handle,
  type Ports,
  type Ref,
  System,
} from '../../../../foundation/component/index.ts';
import type { RecordView } from '../recordView.ts';
import type { CallableHost } from './callableHost.ts';
import type { Memory } from './program.ts';

export type ComponentHandle = Handle<Ports, Ports, unknown, Attributes>;

export interface Steppable {
  step(): void;
}

/** The awake components of one type in the component model: children of a root that has the attributes for all. */
export class ComponentTree {
  readonly system: System;
  /** The values of the attributes, unless others were set for a name. */
  readonly defaults = new Map<string, unknown>();
  readonly #definition: AnyDefinition;
  readonly #root: ComponentHandle;
  #context!: Context<Ports, Ports, Attributes>;
  #steps!: Ref<Steppable>;

  constructor(host: CallableHost, definition: AnyDefinition) {
    const { name, version, attributes } = definition;
    this.#definition = definition;
    this.system = new System({
      scheduler: { nowMs: host.steadyMs, wake: host.soon, after: host.after },
      onFault: ({ path, error }) => host.onError(path, error),
      // Faults of the program end at its own component, so this is a bug of the library.
      onHalt: ({ error }) => {
        throw error;
      },
    });

    const setup = (context: Context<Ports, Ports, Attributes>): void => {
      this.#context = context;
      this.#steps = context.ref((one: Steppable) => one.step());
    };
    this.#root = this.system.create(component('callable', { version, attributes, setup }), undefined, { name });
    this.#root.start();

    for (const [attribute, { initial }] of Object.entries(attributes)) this.defaults.set(attribute, initial);
  }

  /** Calls `step` from the ready queue, which shares the thread fairly among the components and with other work. */
  schedule(one: Steppable): void {
    this.#steps.tell(one);
  }

  /** Creates and starts a component. A fault that escalates to it destroys it, and its next call creates it again. */
  create(memory: Memory): ComponentHandle {
    const options = { name: pathNameOf(memory.name, this.#definition.name), supervise: { on: 'destroy' } } as const;
    return this.#context.create(this.#definition, memory, options);
  }

  /** Applies the stored attributes of the type. Returns whether one has changed. */
  readAttributes(view: RecordView): boolean {
    const before = JSON.stringify([...this.defaults]);

    for (const [name, { initial }] of Object.entries(this.#definition.attributes)) {
      const accepted = this.#root.attributes[name]!.set(view.attributeOf(this.#definition.name, name) ?? initial);
      if (accepted.ok) this.defaults.set(name, accepted.value);
    }

    return JSON.stringify([...this.defaults]) !== before;
  }
}

const emptyName = '%';

/** Returns a name as paths spell it: characters with a meaning there are percent-encoded. */
export function pathNameOf(name: string, type: string): string {
  // In a path the name of a type selects all its components.
  if (name === type) return `%${name.charCodeAt(0).toString(16).toUpperCase()}${name.slice(1)}`;

  const escaped = name.replace(/[%/@"\\\p{Cc}]/gu, encodeURIComponent).replaceAll("'", '%27');
  return escaped === '' ? emptyName : escaped;
}

/** The reverse of `pathNameOf`. Throws for an invalid escape. */
export function nameInPath(pathName: string): string {
  return pathName === emptyName ? '' : decodeURIComponent(pathName);
}
