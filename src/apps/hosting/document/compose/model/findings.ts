import type { Problem, YamlSource } from '../../../../../management/autopilot/document/index.ts';
import type { Place, Setting } from './setting.ts';

export interface ComposeProblem extends Problem {
  readonly file: string;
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
  /** The YAML files with problems, by their paths. */
  readonly #sources = new Map<string, YamlSource>();

  get problems(): readonly ComposeProblem[] {
    const files = new Set([...this.#problems.values()].map(({ file }) => file));
    const all = [...files].flatMap((file) => this.#problemsIn(file).map((problem) => ({ file, ...problem })));

    return all.sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line);
  }

  #problemsIn(file: string): readonly Problem[] {
    const problems = [...this.#problems.values()].filter((one) => one.file === file);
    const source = this.#sources.get(file);
    if (source === undefined) return problems;

    // Only the syntax is read again, because the other problems depend on the whole project.
    const isParsed = source.syntaxProblems.length === 0;
    return source.explain(problems, (corrected) => (isParsed ? problems : corrected.syntaxProblems.slice(0, 1)));
  }

  /** Further problems in the same place only follow from the first one. */
  report({ place }: Pick<Setting, 'place'>, text: string): void {
    const { file, line, column, source } = place;
    if (source !== undefined) this.#sources.set(file, source);

    const id = `${file}:${line}:${column}`;
    if (!this.#problems.has(id)) this.#problems.set(id, { file, line, column, text });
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
