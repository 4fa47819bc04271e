import type { Place, Setting } from './setting.ts';

export interface ComposeProblem extends Place {
  readonly text: string;
}

class Refusal extends Error {
  readonly place: Place;

  constructor(place: Place, text: string) {
    super(text);
    this.place = place;
  }
}

/** Ends the current `Findings.attempt` with a problem. */
export function refuse({ place }: Pick<Setting, 'place'>, text: string): never {
  throw new Refusal(place, text);
}

/** The problems that prevent a deployment, and the notes that do not. */
export class Findings {
  readonly notes = new Set<string>();
  readonly #problems = new Map<string, ComposeProblem>();

  get problems(): readonly ComposeProblem[] {
    return [...this.#problems.values()].sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line);
  }

  /** Further problems in the same place only follow from the first one. */
  report({ place }: Pick<Setting, 'place'>, text: string): void {
    const id = `${place.file}:${place.line}:${place.column}`;
    if (!this.#problems.has(id)) this.#problems.set(id, { ...place, text });
  }

  note({ place }: Pick<Setting, 'place'>, text: string): void {
    this.notes.add(`${place.file}:${place.line}: ${text}`);
  }

  /** Returns undefined after a refusal, so that the caller goes on to find the other problems. */
  attempt<T>(read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;

      this.report(error, error.message);
      return undefined;
    }
  }

  /** Makes one attempt for each item, and joins their results. */
  each<Item, T>(items: readonly Item[], read: (item: Item) => T | readonly T[] | undefined): T[] {
    return items.flatMap((item) => this.attempt(() => read(item)) ?? []);
  }
}
