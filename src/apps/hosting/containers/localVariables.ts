import { releaseValuePrefix } from '../references.ts';

/** The value of a release that holds its `LocalVariables` as JSON. So they are sealed, and follow a rollback. */
export const localVariablesName = `${releaseValuePrefix}VARIABLES`;

/** A variable of a Compose project that `deploy` has read from the shell or from a file. */
export interface LocalVariable {
  readonly name: string;
  /** Such as `.env` or `the shell`. */
  readonly source: string;
  /** It is not empty. */
  readonly hasValue: boolean;
  /** A service gets it by `env_file`. */
  readonly isOfEnvFile: boolean;
  /** All its uses have spans, so a peer can change it. */
  readonly isChangeable: boolean;
}

/** The place of a variable in a value of the release, in UTF-16 code units. */
export interface Span {
  readonly name: string;
  readonly start: number;
  readonly length: number;
}

export interface LocalVariables {
  readonly variables: readonly LocalVariable[];
  /** By the names of values, each list from left to right. */
  readonly spans: Readonly<Record<string, readonly Span[]>>;
}

/** Returns a value with new texts for some of its variables, and their new places. */
export function withVariables(
  text: string,
  spans: readonly Span[],
  changes: ReadonlyMap<string, string>,
): { readonly text: string; readonly spans: readonly Span[] } {
  const moved: Span[] = [];
  let changed = '';
  let end = 0;

  for (const { name, start, length } of spans) {
    const value = changes.get(name) ?? text.slice(start, start + length);
    changed += text.slice(end, start);
    moved.push({ name, start: changed.length, length: value.length });
    changed += value;
    end = start + length;
  }

  return { text: changed + text.slice(end), spans: moved };
}
