import { isAlias, isMap, isScalar, isSeq, type Node } from 'yaml';
import { type Problem, quoted, similarTo, type YamlSource } from '../../../management/autopilot/document/index.ts';
import type { Advice, FieldRow, FieldTable, Reading } from './fieldRow.ts';
import { type FieldValue, listIn } from './fieldValue.ts';
import { mergeDepthMax } from './limits.ts';

/** A name in a group, with its likely variants. */
export interface Field {
  readonly read: (value: Value) => Advice;
  readonly alsoCalled?: readonly string[];
}

type Entry = readonly [name: string, value: Value, at: number];

/** A value of an application file, with its place. */
export class Value implements FieldValue {
  readonly format = 'selfman';
  readonly #node: Node | null;
  readonly #file: AppDocument;
  /** The group of another file whose entries are added to its own, or replace them. */
  #overlay: Value | undefined;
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

  /** The advice for an alias without an anchor; undefined for any other value. */
  get aliasProblem(): Advice {
    if (!isAlias(this.#node)) return undefined;

    return `${quoted(`*${this.#node.source}`)} names no anchor. If it is a text, put the value in quotes.`;
  }

  get list(): readonly string[] | undefined {
    return listIn(this);
  }

  /** The values of a list; undefined if it is none. */
  get items(): readonly Value[] | undefined {
    return isSeq<Node>(this.#node) ? this.#node.items.map((item) => new Value(item, this.#file, this.at)) : undefined;
  }

  /** The names with their values, also those that `<<` merges in; undefined if it has none. */
  get entries(): readonly Entry[] | undefined {
    const own = this.#entries(new Set(), 0);
    const added = this.#overlay?.entries;
    if (own === undefined || added === undefined) return own;

    const kept = own.map((entry): Entry => {
      const [name, value, at] = entry;
      const other = added.find(([one]) => one === name);
      if (other === undefined) return entry;

      return isMap(value.#node) && isMap(other[1].#node) ? [name, value.with(other[1]), at] : other;
    });
    return [...kept, ...added.filter((entry) => !kept.includes(entry) && own.every(([name]) => name !== entry[0]))];
  }

  /** Merges two groups by their names. Each value keeps its file, so a problem is reported there. */
  with(overlay: Value): Value {
    const merged = new Value(this.#node, this.#file, this.at);
    merged.#overlay = overlay;

    return merged;
  }

  /** Returns the value of a name in this group. */
  get(name: string): Value | undefined {
    return this.entries?.find(([one]) => one === name)?.[1];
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
  readonly warnings: Problem[] = [];
  readonly #source: YamlSource;
  /** By their places. Further problems in the same place only follow from the first one. */
  readonly #problems = new Map<string, Problem>();

  constructor(source: YamlSource) {
    this.#source = source;
    this.root = new Value(source.documents[0]!.contents, this, 0);

    for (const problem of source.syntaxProblems) this.#add(problem);
  }

  get problems(): readonly Problem[] {
    return [...this.#problems.values()];
  }

  get isMisread(): boolean {
    return this.#source.isMisread;
  }

  resolve(node: Node): Node | undefined {
    return isAlias(node) ? node.resolve(this.#source.documents[0]!) : undefined;
  }

  report(at: number, text: string): void {
    this.#add(this.#source.problemAt(at, text));
  }

  warn(at: number, text: string): void {
    this.warnings.push(this.#source.problemAt(at, text));
  }

  #add(problem: Problem): void {
    const place = `${problem.line}:${problem.column}`;
    if (!this.#problems.has(place)) this.#problems.set(place, problem);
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
      if (name === 'x-selfman')
        value.report(`${name} has no effect outside of a Compose file. Move its settings up.`, at);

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

      const problem = value.aliasProblem ?? field.read(value);
      const given = value.text === undefined ? '' : `: ${value.shown}`;
      if (problem !== undefined) value.report(`Invalid ${name}${where}${given}. ${problem}`);
    }
  }
}

/** Returns the fields that read the settings of a table into `target`. */
export function fieldsFor<Target>(table: FieldTable<Target>, target: Target, reading: Reading): Record<string, Field> {
  const fieldOf = (row: FieldRow<Target>): Field => ({ ...row, read: (value) => row.read(value, target, reading) });

  return Object.fromEntries(Object.entries(table).map(([name, row]) => [name, fieldOf(row)]));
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
