import type { YamlSource } from '../../../../../management/autopilot/document/index.ts';
import type { Span } from '../../../index.ts';

export interface Place {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** Missing if the file is not YAML. */
  readonly source?: YamlSource;
}

/** One reference to a variable. */
export interface VariableUse {
  readonly name: string;
  /** Such as `.env`; undefined unless the value is local. */
  readonly source: string | undefined;
  /** A text that is not empty, a secret or a generated value. */
  readonly hasValue: boolean;
  /** Without a value, another text takes its place. */
  readonly hasFallback: boolean;
  /** Where its local value stands in the interpolated text; none if it does not, or if that is not known. */
  readonly spans: readonly Span[];
}

/** A value of a Compose file, after interpolation. It has one of `text`, `items` and `entries`, or none if it is null. */
export interface Setting {
  /** Its key, or that of its list. */
  readonly key: string;
  readonly place: Place;
  /** The folder from which its relative paths start. */
  readonly folder: string;
  readonly text?: string | undefined;
  readonly items?: readonly Setting[] | undefined;
  readonly entries?: ReadonlyMap<string, Setting> | undefined;
  /** The text before interpolation. */
  readonly written?: string | undefined;
  /** The text comes at least in part from the shell or from a file of variables. */
  readonly isPrivate?: boolean | undefined;
  /** The variables that its text has used. */
  readonly uses?: readonly VariableUse[] | undefined;
  /** The spans of its uses count from this many characters before its text, as in `NAME=text`. */
  readonly textOffset?: number;
  /** Its text is from this `env_file`. */
  readonly envFile?: string;
  readonly isNumber?: boolean;
  /** Such as `!reset`. */
  readonly tag?: string | undefined;
}

/** Stands before and after the name of an application's secret in a text. Only the peers know its value. */
export const secretMark = '\0';

export function markedSecret(name: string): string {
  return secretMark + name + secretMark;
}

export function isNull({ text, items, entries }: Setting): boolean {
  return (text ?? items ?? entries) === undefined;
}

/** Follows keys. Returns undefined if one is missing, or if the value is null. */
export function at(setting: Setting | undefined, ...keys: readonly string[]): Setting | undefined {
  const found = keys.reduce((group, key) => group?.entries?.get(key), setting);
  return found === undefined || isNull(found) ? undefined : found;
}

/** Returns a group in the place of a setting. Of several members with one key the last one counts. */
export function groupAt(setting: Setting, members: readonly Setting[]): Setting {
  return { ...setting, text: undefined, items: undefined, entries: new Map(members.map((one) => [one.key, one])) };
}

export function membersOf(setting: Setting | undefined): readonly Setting[] {
  return [...(setting?.entries?.values() ?? [])];
}
