import { parser, type Tag } from 'sax';
import { limits } from '../limits.ts';
import type { Keywords } from '../storage.ts';
import type { ImportedRevision } from '../wiki.ts';
import { decodeDump } from './decoding.ts';
import { DumpError } from './dumpError.ts';

const depthMax = 16;
/** A longer text is cut here. It still exceeds the limit of a page, so it is refused and does not fill the memory. */
const fieldLengthMax = limits.textBytes + 1;
const keywordLengthMax = 100;
const namespaceKeys: Record<string, keyof Keywords> = { 6: 'file', 10: 'template', 14: 'category' };
const wantedPattern =
  /^siteinfo\/(dbname|namespaces\/namespace)$|^page\/(title|redirect|revision\/(id|timestamp|comment|model|text|contributor\/(username|ip)))$/;

/** Yields the revisions of an XML export in their order. All complete ones come before an error. */
export async function* readDump(input: AsyncIterable<Uint8Array>): AsyncGenerator<ImportedRevision> {
  const parser = new DumpParser();
  try {
    for await (const xml of decodeDump(input)) {
      parser.write(xml);
      yield* parser.revisions.splice(0);
    }
  } catch (error) {
    yield* parser.revisions.splice(0);
    if (error instanceof DumpError) throw error;
    throw new DumpError(`The dump is damaged ${parser.position()}: ${(error as Error).message.split('\n')[0]}`);
  }
  if (!parser.isComplete) throw new DumpError(`The dump is truncated: it ends ${parser.position()}.`);
}

interface Field {
  text: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/** Collects the elements of the export schema that the wiki uses. sax expands no entities of a DOCTYPE. */
class DumpParser {
  readonly revisions: ImportedRevision[] = [];
  isComplete = false;
  readonly #sax = parser(true, { position: true });
  readonly #path: string[] = [];
  /** By path without the root, such as `page/title`. */
  readonly #fields = new Map<string, Field>();
  readonly #keywords: Keywords = {};
  #current: Field | undefined;

  constructor() {
    this.#sax.onerror = (error) => {
      throw error;
    };
    this.#sax.onopentag = (tag) => this.#open(tag as Tag);
    this.#sax.onclosetag = () => this.#close();
    this.#sax.ontext = this.#sax.oncdata = (text) => {
      if (this.#current) this.#current.text += text.slice(0, fieldLengthMax - this.#current.text.length);
    };
  }

  write(xml: string): void {
    this.#sax.write(xml);
  }

  position(): string {
    const title = this.#fields.get('page/title')?.text.slice(0, limits.titleBytes);
    return `in line ${this.#sax.line + 1}${title ? `, in the page ${JSON.stringify(title)}` : ''}`;
  }

  #open({ name, attributes }: Tag): void {
    if (this.#path.length === 0 && (name !== 'mediawiki' || !['0.10', '0.11'].includes(attributes.version ?? '')))
      throw new DumpError('The input is not a MediaWiki export of version 0.10 or 0.11.');
    if (this.#path.push(name) > depthMax) throw new Error('the elements are nested too deeply');
    if (name === 'page' && this.#path.length !== 2) throw new Error('the next page begins before this one has ended');
    this.isComplete = false;
    const path = this.#path.slice(1).join('/');
    this.#current = wantedPattern.test(path) ? { text: '', attributes } : undefined;
    if (this.#current) this.#fields.set(path, this.#current);
  }

  #close(): void {
    const path = this.#path.slice(1).join('/');
    const keyword = namespaceKeys[Number(this.#current?.attributes.key)];
    if (keyword) this.#keywords[keyword] = this.#current!.text.slice(0, keywordLengthMax);
    if (path === 'page/revision') this.revisions.push(this.#revision());
    if (path === 'page/revision' || path === 'page')
      for (const key of this.#fields.keys()) if (key.startsWith(`${path}/`)) this.#fields.delete(key);
    this.#current = undefined;
    this.#path.pop();
    this.isComplete = this.#path.length === 0;
  }

  #revision(): ImportedRevision {
    const value = (name: string): string => this.#fields.get(`page/revision/${name}`)?.text ?? '';
    const [id, atMs] = [value('id').trim(), Date.parse(value('timestamp').trim())];
    if (!/^\d{1,20}$/.test(id) || Number.isNaN(atMs)) throw new Error('a revision has no valid id or timestamp');
    const text = value('text');
    const { deleted, bytes } = this.#fields.get('page/revision/text')?.attributes ?? {};
    if (text === '' && deleted === undefined && Number(bytes) > 0)
      throw new DumpError(`The text is missing ${this.position()}. Use a full dump, not a stub dump.`);
    const redirect = this.#fields.has('page/redirect') ? /^\s*#(\p{L}{1,100})[ :]*\[\[/u.exec(text)?.[1] : undefined;
    return {
      title: this.#fields.get('page/title')?.text ?? '',
      editId: `${this.#fields.get('siteinfo/dbname')?.text.slice(0, keywordLengthMax) ?? ''} ${id} ${atMs}`,
      atMs,
      author: value('contributor/username') || value('contributor/ip') || '(hidden)',
      comment: deleted === undefined ? value('comment') : '(text hidden)',
      // sax does not normalize line ends. A text that was cut must stay too long.
      text: text.length < fieldLengthMax ? text.replace(/\r\n?/g, '\n') : text,
      format: ['', 'wikitext'].includes(value('model')) ? 'wikitext' : 'plain',
      keywords: redirect === undefined ? { ...this.#keywords } : { ...this.#keywords, redirect },
    };
  }
}
