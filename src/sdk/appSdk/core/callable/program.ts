import {
  type AnyDefinition,
  type Attributes,
  type Context,
  component,
  type Ports,
  state,
  type Upgrade,
} from '../../../../foundation/component/index.ts';
import type { Turn } from './activation/turn.ts';

/** The memory of an awake component. It is the `init` of its definition. */
export interface Memory {
  readonly name: string;
  state: unknown;
  /** The result of the program's `setup`. */
  local: unknown;
  attributes: Readonly<Record<string, unknown>>;
}

/** A type of callable components, as an instance serves it. */
export interface CallableProgram {
  readonly definition: AnyDefinition;
  /** The encoded state of a new component. */
  readonly initial: string;
  readonly calls: readonly string[];
  readonly timeoutMs: number;
  readonly sleepAfterMs: number;
  /** Starts a handler, which ends with `turn.finish` or `turn.fail`. It does not throw. */
  run(turn: Turn): void;
}

export interface DefinitionParts {
  readonly version?: number | string;
  readonly attributes?: Attributes;
  readonly upgrade?: Upgrade<unknown, unknown>;
  setup?(context: Context<Ports, Ports, Attributes>, name: string): unknown;
}

/** Returns the definition of a component whose state is in its `Memory`. */
export function definitionOf(type: string, parts: DefinitionParts): AnyDefinition {
  return component<Ports, Ports, unknown, unknown, Attributes, unknown>(type, {
    ...parts,
    setup: (context, init) => {
      const memory = init as Memory;
      memory.attributes = Object.assign(context.attributes, memory.attributes);
      memory.local = parts.setup?.(context, memory.name);

      return state({
        dump: () => memory.state,
        load: (loaded) => {
          memory.state = loaded;
        },
      });
    },
  });
}
