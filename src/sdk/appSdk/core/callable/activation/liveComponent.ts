import { attempt } from '../../../../../foundation/base/index.ts';
import { textOfThrown } from '../../loopPass.ts';
import { CallError } from '../callError.ts';
import type { ComponentHandle } from '../componentTree.ts';
import { labelOf } from '../keys.ts';
import type { Memory } from '../program.ts';
import type { Content, SavedState } from '../storedValues.ts';
import type { TypeHost } from './activationHost.ts';
import { savedStateOf, stateIn } from './stateForms.ts';

interface Running {
  readonly memory: Memory;
  readonly handle: ComponentHandle;
}

/** A component in memory. After a failure it starts again from the state that its last handler has left. */
export class LiveComponent {
  readonly #type: TypeHost;
  readonly #name: string;
  /** The state for this release. Undefined until it has started, so a state that does not load can still be deleted. */
  #encoded: string | undefined;
  /** An upgrade may choose values at random, so its result is stored before any caller sees it. */
  #isUpgraded = false;
  #running: Running | undefined;

  constructor(type: TypeHost, name: string) {
    this.#type = type;
    this.#name = name;
  }

  /** The characters of its encoded state. */
  get length(): number {
    return this.#encoded?.length ?? 0;
  }

  /**
   * Starts it unless it runs. Throws if its state does not load, or if its setup throws. Each handler gets a new copy of
   * the state, as after a sleep: the last one may be frozen, shared, or still in use.
   */
  start(content: Content): Memory {
    this.#encoded ??= this.#load(content.saved);
    const state = this.#type.services.host.values.decode(this.#encoded);
    if (this.#running?.handle.state === 'active') return Object.assign(this.#running.memory, { state });

    const memory: Memory = { name: this.#name, state, local: undefined, attributes: this.#attributesOf(content) };
    const handle = this.#type.tree.create(memory);
    if (handle.state !== 'active') throw new Error('The component has failed in onStart.');

    this.#running = { memory, handle };
    return memory;
  }

  /** Returns the state to store, or undefined if it is unchanged or stays deleted. Throws if it cannot be stored. */
  save({ state }: Memory, isDeleted: boolean): SavedState | undefined {
    const { values } = this.#type.services.host;
    const encoded = values.encode(state, 'state');
    if (isDeleted ? encoded === this.#type.program.initial : encoded === this.#encoded && !this.#isUpgraded)
      return undefined;

    const saved = savedStateOf(encoded, this.#type.program, values);
    this.#encoded = encoded;
    this.#isUpgraded = false;
    return saved;
  }

  /** Discards the changes since the last `save`. */
  stop(): void {
    this.#running?.handle.kill();
    this.#running = undefined;
  }

  /** Discards the state too. */
  reset(): void {
    this.stop();
    this.#encoded = undefined;
  }

  applyAttributes(content: Content): void {
    if (this.#running?.handle.state === 'active')
      Object.assign(this.#running.memory.attributes, this.#attributesOf(content));
  }

  /** Returns the values of this name, or else those of its type. */
  #attributesOf({ attributes }: Content): Memory['attributes'] {
    const { tree, program } = this.#type;
    const values = Object.fromEntries(tree.defaults);

    for (const { name, value } of attributes) {
      const accepted = program.definition.attributes[name]?.type.accept(attempt(() => JSON.parse(value)));
      if (accepted?.ok) values[name] = accepted.value;
    }

    return values;
  }

  #load(saved: SavedState | undefined): string {
    const { name: type, program, services } = this.#type;
    this.#isUpgraded = saved?.forms.every(({ version }) => version !== program.definition.version) ?? false;

    try {
      return stateIn(saved, program, services.host.values);
    } catch (thrown) {
      const problem = `${labelOf({ type, name: this.#name })} does not load: ${textOfThrown(thrown)}`;
      this.#type.onProblem(problem);
      throw new CallError('invalid', `The component ${problem}.`, { cause: thrown });
    }
  }
}
