import { type Alias, type Document, isAlias, isMap, isScalar, type Node, type Scalar, type YAMLMap } from 'yaml';
import { quoted, YamlSource } from '../../../../../management/autopilot/document/index.ts';
import { composeDepthMax, composeValuesMax } from '../../limits.ts';
import { refuse } from './findings.ts';
import { plainScalarOf } from './plainScalar.ts';
import { groupAt, type Place, type Setting, secretMark } from './setting.ts';
import { entriesOf } from './values.ts';

/** Returns the documents of a file, with their aliases replaced. `folder`: the start of relative paths. */
export function parseYamlFile(file: string, text: string, folder: string): readonly Setting[] {
  const source = new YamlSource(text, 'stream');
  const placeOf = (offset: number): Place => ({ file, source, ...source.placeOf(offset) });

  const [problem] = source.syntaxProblems;
  if (problem !== undefined)
    refuse({ place: { file, source, line: problem.line, column: problem.column } }, problem.text);

  const root = { key: 'file', place: placeOf(0), folder };
  return source.documents.map((document) => new TreeReader(document, placeOf).read(document.contents, root, 0));
}

class TreeReader {
  readonly #document: Document;
  readonly #placeOf: (offset: number) => Place;
  /** The library searches the whole document for each anchor. */
  readonly #anchors = new Map<Alias, Node>();
  #count = 0;

  constructor(document: Document, placeOf: (offset: number) => Place) {
    this.#document = document;
    this.#placeOf = placeOf;
  }

  /** `slot`: a setting without a value. */
  read(node: Node | null, slot: Setting, depth: number): Setting {
    if (++this.#count > composeValuesMax || depth > composeDepthMax)
      refuse(slot, 'The file has too many values, or is nested too deeply. Check its anchors.');

    if (node === null) return slot;
    if (isAlias(node)) return this.read(this.#resolve(node, slot), slot, depth + 1);

    const tagged = { ...slot, tag: node.tag };
    if (isScalar(node)) return scalarAt(tagged, node);
    if (isMap(node)) return groupAt(tagged, this.#membersOf(node as YAMLMap<Node, Node>, slot, depth));

    const items = (node.items as Node[]).map((item) => this.read(item, this.#slotAt(item, slot), depth + 1));
    return { ...tagged, items };
  }

  #resolve(alias: Alias, slot: Setting): Node {
    const node = this.#anchors.get(alias) ?? alias.resolve(this.#document);
    if (node === undefined) refuse(slot, `There is no anchor ${quoted(alias.source)} above. Add it, or use quotes.`);

    this.#anchors.set(alias, node);
    return node;
  }

  #slotAt(node: Node | null, parent: Setting): Setting {
    return node?.range ? { ...parent, place: this.#placeOf(node.range[0]) } : parent;
  }

  /** Own keys win over those that `<<` merges in, and earlier groups over later ones. */
  #membersOf({ items }: YAMLMap<Node, Node>, parent: Setting, depth: number): readonly Setting[] {
    const own = new Map<string, Setting>();
    const merged: Setting[] = [];

    for (const pair of items) {
      const key = this.read(pair.key, parent, depth + 1).written ?? '';
      const member = this.read(pair.value, { ...this.#slotAt(pair.key, parent), key }, depth + 1);
      if (own.has(key)) refuse(member, `${quoted(key)} is there twice. Remove one of them.`);

      if (key === '<<') merged.push(...(member.items ?? [member]));
      else own.set(key, member);
    }

    return [...merged.toReversed().flatMap(entriesOf), ...own.values()];
  }
}

function scalarAt(slot: Setting, { value, type, tag }: Scalar): Setting {
  const written = String(value ?? '');
  if (written.includes(secretMark)) refuse(slot, 'The value has a zero byte. Remove it.');

  const plain = type === 'PLAIN' && !tag?.endsWith(':str') ? plainScalarOf(written) : undefined;
  return { ...slot, written, ...(plain ?? { text: written }) };
}
