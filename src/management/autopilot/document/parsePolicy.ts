import { type Document, isAlias, isMap, isScalar, isSeq, type Node, type YAMLMap } from 'yaml';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { locationOf } from '../../backup/index.ts';
import {
  defaultSettings,
  type GivenSettings,
  mergeBytesLimit,
  type SettingPath,
  type SettingValue,
  unflatten,
} from '../index.ts';
import { type Field, fieldNamed, fields, groups } from './fields.ts';
import { backupEveryMs, backupsKept, problemsMax } from './limits.ts';
import { plainYaml } from './pastedText.ts';
import { type Problem, quoted } from './problem.ts';
import { protectedGroups, protectedPaths, type ReadPolicy } from './protections.ts';
import { maskedHeading } from './secrets.ts';
import { similarName } from './suggestion.ts';
import { exampleIn } from './template.ts';
import { readYaml, type YamlSource } from './yamlSource.ts';

const maskedProblem =
  'This is a masked copy of the policy. Get the document with a login that may set it: selfman policy --text.';

/** The settings that a document gives a value, or all its problems, in the order of their lines. */
export function parsePolicy(text: string): Result<GivenSettings, readonly Problem[]> {
  const read = readPolicy(text);

  return read.ok ? success(read.value.values) : read;
}

/** Like `parsePolicy`, with the names that the document has. */
export function readPolicy(text: string): Result<ReadPolicy, readonly Problem[]> {
  const maskedLine = plainYaml(text).split('\n').indexOf(maskedHeading) + 1;
  if (maskedLine > 0) return failure([{ line: maskedLine, column: 1, text: maskedProblem }]);

  return readYaml(text, (source) => new PolicyReader(source).read());
}

class PolicyReader {
  /** `at` is an offset in the text. Only the problems that are shown are described: that takes time. */
  readonly #problems: { readonly at: number; readonly describe: () => string }[] = [];
  readonly #document: Document;
  readonly #source: YamlSource;
  /** Where each name was found: an offset in the text. */
  readonly #places = new Map<string, number>();
  readonly #values = new Map<SettingPath, SettingValue>();
  readonly #ended = new Set<string>();

  constructor(source: YamlSource) {
    this.#source = source;
    this.#document = source.documents[0]!;
  }

  read(): { readonly value: ReadPolicy; readonly problems: readonly Problem[] } {
    this.#readGroup('', this.#document.contents);
    this.#checkEnded();
    this.#checkBackup();
    this.#checkRepository();
    this.#checkDns();
    this.#checkMerge();

    const shown = this.#problems.toSorted((a, b) => a.at - b.at).slice(0, problemsMax);
    const problems = shown.map(({ at, describe }) => this.#source.problemAt(at, describe()));
    const value = { values: unflatten(this.#values), named: new Set(this.#places.keys()), ended: this.#ended };
    return { value, problems: [...this.#source.syntaxProblems, ...problems] };
  }

  #report(at: number, describe: () => string): void {
    this.#problems.push({ at, describe });
  }

  /** `group`: its name, or empty for the whole document. */
  #readGroup(group: string, node: Node | null): void {
    if (isMap<Node | null, Node | null>(node)) return this.#readPairs(group, node);
    if (node === null || (isScalar(node) && /^(|~|null)$/i.test(String(node.value)))) return;
    if (!this.#source.isMisread) this.#report(startOf(node), () => noSettings(group, node));
  }

  #readPairs(group: string, map: YAMLMap<Node | null, Node | null>): void {
    for (const { key, value } of map.items) {
      const at = startOf(key ?? value);
      const name = (group === '' ? '' : `${group}.`) + textOf(key);
      const node = isAlias(value) ? (value.resolve(this.#document) ?? value) : value;
      const field = fieldNamed(name);
      if (this.#places.has(name) || this.#ended.has(name))
        this.#report(at, () => `${quoted(name)} is there twice. Remove one of them.`);

      if (canEnd(name) && textOf(node).trim() === 'none') {
        this.#ended.add(name);
        continue;
      }

      this.#places.set(name, at);
      if (field !== undefined) this.#readValue(...field, node, startOf(value ?? key));
      else if (group === '' && groups.includes(name)) this.#readGroup(name, node);
      else if (!this.#source.isMisread) this.#report(at, () => unknownName(name));
    }
  }

  #readValue(path: SettingPath, field: Field, node: Node | null, at: number): void {
    const text = isScalar(node) ? String(node.value).trim() : field.notation.isList && joinedList(node);
    const value = text === undefined ? undefined : field.notation.parse(text);
    if (value !== undefined) this.#values.set(path, value);
    else if (!this.#document.errors.some(({ pos }) => pos[0] === at)) this.#report(at, () => invalidValue(field, node));
  }

  #checkEnded(): void {
    for (const [name, at] of this.#places) {
      const [group = ''] = name.split('.');
      if (group !== name && this.#ended.has(group))
        this.#report(at, () => `${quoted(name)} contradicts ${group}: none. Remove one of them.`);
    }
  }

  #checkBackup(): void {
    const names = [...this.#places.keys()].filter((name) => name.startsWith('backup.'));
    if (names.length === 0 || this.#source.isMisread) return;

    const at = this.#places.get('backup') ?? this.#places.get(names[0]!)!;
    const hasRepository = this.#places.has(fields['backup.repository'].name);
    if (hasRepository && !this.#places.has(fields['backup.keep'].name)) this.#values.set('backup.keep', backupsKept);

    const hasFolder = this.#places.has(fields['backup.folder'].name);
    const { name, notation } = fields[hasFolder ? 'backup.keep' : 'backup.repository'];
    if (!hasRepository && !this.#places.has(name))
      this.#report(at, () => `${name} is missing. Regular backups need it: ${notation.allowed}.`);

    if (!this.#places.has(fields['backup.everyMs'].name)) this.#values.set('backup.everyMs', backupEveryMs);
  }

  #checkRepository(): void {
    const address = this.#values.get('backup.repository');
    const isInvalid = this.#places.has(fields['backup.repository'].name) && address === undefined;
    if (isInvalid || this.#source.isMisread) return;

    const hasBucket = address !== undefined && locationOf(String(address))?.login !== undefined;
    if (!hasBucket) this.#refuse('backup.protectMs', 'a bucket in backup.repository');
    if (address !== undefined) return;

    this.#refuse('backup.weekly', 'backup.repository');
    this.#refuse('backup.monthly', 'backup.repository');
  }

  /** Reports a setting if the document has it. */
  #refuse(path: SettingPath, needed: string): void {
    const { name } = fields[path];
    const at = this.#places.get(name);
    if (at !== undefined) this.#report(at, () => `${name} needs ${needed}.`);
  }

  #checkDns(): void {
    const names = [...this.#places.keys()].filter((name) => name.startsWith('dns.'));
    if (names.length === 0 || this.#source.isMisread) return;

    const at = this.#places.get('dns') ?? this.#places.get(names[0]!)!;
    for (const { name, notation } of [fields.dnsProvider, fields.dnsNames])
      if (!this.#places.has(name)) this.#report(at, () => `${name} is missing. DNS needs it: ${notation.allowed}.`);
  }

  #checkMerge(): void {
    const mergeBytes = this.#values.get('mergeBytesMax');
    const isInvalid = this.#places.has(fields.cellBytesMax.name) && !this.#values.has('cellBytesMax');
    const cellBytesMax = Number(this.#values.get('cellBytesMax') ?? defaultSettings.cellBytesMax);
    const most = mergeBytesLimit({ cellBytesMax });
    if (isInvalid || mergeBytes === undefined || Number(mergeBytes) <= most) return;

    const merge = fields.mergeBytesMax;
    const split = fields.cellBytesMax;
    const said = `${merge.notation.print(mergeBytes)} is more than half of ${split.name}, ${split.notation.print(cellBytesMax)}`;
    this.#report(
      this.#places.get(merge.name)!,
      () =>
        `Invalid ${merge.name}: ${said}, so merged cells would be split again. Use at most ${merge.notation.print(most)}.`,
    );
  }
}

function canEnd(name: string): boolean {
  return protectedGroups.includes(name) || protectedPaths.some((path) => fields[path].name === name);
}

function startOf(node: Node | null): number {
  return node?.range?.[0] ?? 0;
}

/** Returns undefined unless the node is a list of single values. */
function joinedList(node: Node | null): string | undefined {
  const isPlain = isSeq<Node>(node) && node.items.every(isScalar);
  return isPlain ? node.items.map(textOf).join(', ') : undefined;
}

/** Returns the text of a single value, or a description of any other node. */
function textOf(node: Node | null): string {
  if (node === null) return '';
  if (isScalar(node)) return String(node.value);
  return isAlias(node) ? `*${node.source}` : isSeq(node) ? 'a list' : 'a group';
}

/** The sentences for a group, or a whole document, that is a single value or a list. */
function noSettings(group: string, node: Node): string {
  const given = quoted(textOf(node));
  const hint = /^[\w.-]+:\S/.test(given) ? 'Put a space after the colon' : `Write lines such as ${exampleIn(group)}`;
  return `Expected settings in ${group === '' ? 'a policy' : group}, not ${given}. ${hint}.`;
}

function unknownName(name: string): string {
  if (name === '') return 'A name is missing before this colon.';
  const similar = similarName(name);
  const advice = similar === undefined ? 'selfman policy shows all settings.' : `Did you mean ${similar}?`;
  return `Unknown setting ${quoted(name)}. ${advice}`;
}

function invalidValue({ name, notation }: Field, node: Node | null): string {
  const text = ((notation.isList && joinedList(node)) ?? textOf(node)).trim();
  if (text === '') return `${name} has no value. Use ${notation.allowed}, or remove the line.`;

  const starred = isSeq<Node>(node) && notation.isList ? node.items.find(isAlias) : undefined;
  if (starred !== undefined) return `Invalid ${name}: YAML needs quotes around "${textOf(starred)}".`;

  const excerpt = notation.excerpt ?? notation.masked;
  const fault = notation.fault?.(text);
  if (fault) return `Invalid ${name}: ${quoted(excerpt?.(text) ?? text)}. ${fault} Use ${notation.allowed}.`;
  if (excerpt) return `Invalid ${name}: ${quoted(excerpt(text))}. Use ${notation.allowed}.`;

  const plain = text.replace(/(?<=\d),(?=\d{3}(?!\d))/g, '').replace(/(?<=\d),(?=\d)/g, '.');
  const comma = plain === text ? '' : 'A number has no comma: the decimal separator is a point. ';
  const guess = notation.parse(plain) === undefined ? notation.guess(plain) : plain;
  const advice = guess === undefined ? '' : `Did you mean ${guess}? `;
  return `Invalid ${name}: ${quoted(text)}. ${comma}${advice}Use ${notation.allowed}.`;
}
