import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseDocument } from 'yaml';
import {
  isMisread,
  type Problem,
  plainYaml,
  quoted,
  similarTo,
  syntaxProblem,
  withoutLookalikes,
} from '../../autopilot/document/index.ts';
import { mergeDepthMax, problemsMax } from './limits.ts';

/** How the value of one name is read. Returns why it is invalid; undefined if it is valid. */
export type ReadValue = (value: Value) => string | undefined;

/** A name in the file, with its likely variants. */
export interface Field {
  readonly read: ReadValue;
  readonly alsoCalled?: readonly string[];
}

/** A record while its fields are read. */
export type Open<T> = { -readonly [K in keyof T]: T[K] };

type Entry = readonly [name: string, value: Value, at: number];

/** A value of an application file, with its place. */
export class Value {
  readonly #node: Node | null;
  readonly #file: AppDocument;
  readonly at: number;

  constructor(node: Node | null, file: AppDocument, at: number) {
    this.#node = isAlias(node) ? (file.resolve(node) ?? node) : node;
    this.#file = file;
    this.at = node?.range?.[0] ?? at;
  }

  /** Its text; undefined if it is no single value. */
  get text(): string | undefined {
    return this.exactText?.trim();
  }

  /** Its text with the spaces and line ends that quotes or a block keep. */
  get exactText(): string | undefined {
    return isScalar(this.#node) ? String(this.#node.value) : undefined;
  }

  /** The value as an error names it. */
  get shown(): string {
    if (this.#node === null || this.text === '') return 'nothing';
    return this.text === undefined ? (isSeq(this.#node) ? 'a list' : 'a group') : quoted(this.text);
  }

  /** The texts of a list, or of a single value; undefined if there is anything else in it. */
  get list(): readonly string[] | undefined {
    if (this.text !== undefined) return this.text === '' ? [] : this.text.split(/\s*,\s*/);
    const texts = this.items?.map(({ text }) => text);
    return texts?.every((text) => text !== undefined) ? texts : undefined;
  }

  /** The values of a list; undefined if it is none. */
  get items(): readonly Value[] | undefined {
    return isSeq<Node>(this.#node) ? this.#node.items.map((item) => new Value(item, this.#file, this.at)) : undefined;
  }

  /** The names with their values, also those that `<<` merges in; undefined if it has none. */
  get entries(): readonly Entry[] | undefined {
    return this.#entries(new Set(), 0);
  }

  /** `merged`: the groups that were read already. A second time they add nothing, and a cycle would not end. */
  #entries(merged: Set<Node>, depth: number): readonly Entry[] | undefined {
    if (this.#node === null || this.text === '' || merged.has(this.#node)) return [];
    if (!isMap<Node | null, Node | null>(this.#node) || depth > mergeDepthMax) return undefined;

    merged.add(this.#node);
    const all = this.#node.items.map(({ key, value }): Entry => {
      const at = key?.range?.[0] ?? this.at;
      return [isScalar(key) ? String(key.value) : '', new Value(value, this.#file, at), at];
    });

    const entries = all.filter(([name]) => name !== '<<');
    const names = new Set(entries.map(([name]) => name));
    // Own names come first, then those of the earlier groups.
    for (const source of all.flatMap(([name, value]) => (name === '<<' ? (value.items ?? [value]) : []))) {
      const inherited = source.#entries(merged, depth + 1);
      if (inherited === undefined)
        source.report(`Cannot merge ${source.shown}. Write <<: *NAME with the anchor of a group.`);
      for (const entry of inherited ?? []) if (!names.has(entry[0])) entries.push(entry);
      for (const [name] of inherited ?? []) names.add(name);
    }

    return entries;
  }

  report(text: string, at = this.at): void {
    this.#file.report(at, text);
  }
}

/** A YAML document whose problems are all collected, each with its place. */
export class AppDocument {
  readonly root: Value;
  readonly #document: ReturnType<typeof parseDocument>;
  readonly #text: string;
  readonly #lines = new LineCounter();
  readonly #problems: { readonly at: number; readonly text: string }[] = [];

  constructor(text: string) {
    this.#text = plainYaml(text);
    const options = { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, lineCounter: this.#lines } as const;
    this.#document = parseDocument(this.#text, options);
    for (const error of [...this.#document.errors, ...this.#document.warnings])
      this.report(error.pos[0], syntaxProblem(error));
    this.root = new Value(this.#document.contents, this, 0);
  }

  resolve(node: Node): Node | undefined {
    return isAlias(node) ? node.resolve(this.#document) : undefined;
  }

  report(at: number, text: string): void {
    if (!this.#problems.some((one) => one.at === at)) this.#problems.push({ at, text });
  }

  /** All problems, in the order of their lines. */
  get problems(): readonly Problem[] {
    // Values may contain any character, so a lookalike is only named in a line with a problem.
    const lineOf = ({ at }: { readonly at: number }): number => this.#lines.linePos(at).line;
    const faultyLines = new Set(this.#problems.map(lineOf));
    const lookalikes = withoutLookalikes(this.#text).found.filter((one) => faultyLines.has(lineOf(one)));

    const all = [...this.#problems, ...lookalikes.map(({ at, problem }) => ({ at, text: problem }))];
    const sorted = all.toSorted((a, b) => a.at - b.at).slice(0, problemsMax);
    return sorted.map(({ at, text }) => {
      const { line, col: column } = this.#lines.linePos(at);
      return { line, column, text };
    });
  }

  /** Whether names may be in an invalid place only because the parser misunderstood the lines before. */
  get isMisread(): boolean {
    return isMisread(this.#document.errors);
  }

  /** Reads a group of known names. `hints`: advice about names that have a meaning in other tools. */
  readFields(
    group: Value,
    where: string,
    fields: Readonly<Record<string, Field>>,
    hints: Readonly<Record<string, string>> = {},
  ): void {
    const { entries } = group;
    if (entries === undefined) {
      if (!this.isMisread) group.report(`Expected a group${where}, not ${group.shown}.`);
      return;
    }
    const seen = new Set<string>();
    for (const [name, value, at] of entries) {
      // As in Compose files, such a name only holds an anchor.
      if (name.startsWith('x-')) continue;

      const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
      if (seen.has(name)) value.report(`${quoted(name)} is there twice${where}. Remove one of them.`, at);
      seen.add(name);
      if (field === undefined) {
        if (!this.isMisread)
          value.report(`Unknown field ${quoted(name)}${where}. ${adviceFor(name, fields, hints)}`, at);
        continue;
      }

      const problem = field.read(value);
      if (problem !== undefined) value.report(`Invalid ${name}${where}: ${value.shown}. ${problem}`);
    }
  }
}

function adviceFor(
  name: string,
  fields: Readonly<Record<string, Field>>,
  hints: Readonly<Record<string, string>>,
): string {
  const hint = Object.hasOwn(hints, name.toLowerCase()) ? hints[name.toLowerCase()] : undefined;
  if (hint !== undefined) return hint;

  const spellings = Object.entries(fields).flatMap(([known, { alsoCalled = [] }]) =>
    [known, ...alsoCalled].map((spelling) => [known, spelling] as const),
  );
  const similar = similarTo(name, spellings);
  return similar === undefined ? `Use ${Object.keys(fields).join(', ')}.` : `Did you mean ${similar}?`;
}
