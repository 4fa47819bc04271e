export interface HereDocument {
  /** As it stands in the instruction, such as `<<-"EOF"`. */
  readonly marker: string;
  readonly name: string;
  readonly text: string;
  /** Its variables are not replaced. */
  readonly isLiteral: boolean;
}

export interface Instruction {
  /** In capitals. */
  readonly keyword: string;
  /** Such as `--from=build`. */
  readonly flags: readonly string[];
  /** The text after the flags, in one line. */
  readonly rest: string;
  readonly documents: readonly HereDocument[];
  /** The number of its first line. */
  readonly line: number;
}

export interface Dockerfile {
  /** The character that continues a line. */
  readonly continuation: string;
  readonly instructions: readonly Instruction[];
}

const wordPattern = /(?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|\$\(\([^()]*\)\)|\$\{[^{}]*\}|<<-?[ \t]+(?=["'A-Za-z_])|\S)+/gs;
const markerPattern = /^\d*<<(-?)\s*([^<\s;|&>)][^<;|&>)]*)/;
const keywordsWithDocuments = ['RUN', 'COPY', 'ADD'];

/** Splits at white space outside of quotes. The words keep their quotes. */
export function wordsOf(text: string): readonly string[] {
  return text.match(wordPattern) ?? [];
}

/** Splits `NAME=VALUE`. The value is undefined without the sign. */
export function splitPair(word: string): readonly [string, string | undefined] {
  const at = word.indexOf('=');
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}

/** Splits a Dockerfile into instructions, and leaves their validation to `buildah`. Throws if a here-document has no end. */
export function parseDockerfile(text: string): Dockerfile {
  const lines = text.replace(/^\ufeff/, '').split(/\r?\n/);
  const directives = lines.slice(
    0,
    lines.findIndex((line) => !/^#\s*\w+\s*=/.test(line)),
  );
  const continuation = directives.some((line) => /^#\s*escape\s*=\s*`/i.test(line)) ? '`' : '\\';

  const unread = lines.toReversed();
  const instructions: Instruction[] = [];
  while (skipComments(unread)) {
    const line = lines.length - unread.length + 1;
    const head = splitHead(takeJoinedLine(unread, continuation));
    const words = keywordsWithDocuments.includes(head.keyword) ? wordsOf(head.rest) : [];
    const documents = words.filter((word) => markerPattern.test(word)).map((word) => takeDocument(unread, word, line));

    instructions.push({ ...head, documents, line });
  }

  return { continuation, instructions };
}

/** Returns whether a line is left. */
function skipComments(unread: string[]): boolean {
  while (unread.length > 0 && /^\s*(#|$)/.test(unread.at(-1)!)) unread.pop();
  return unread.length > 0;
}

function takeJoinedLine(unread: string[], continuation: string): string {
  let joined = '';

  while (skipComments(unread)) {
    const line = unread.pop()!.trimEnd();
    if (!line.endsWith(continuation)) return joined + line;

    joined += line.slice(0, -1);
  }

  return joined;
}

function splitHead(line: string): Pick<Instruction, 'keyword' | 'flags' | 'rest'> {
  const [keyword = '', ...words] = wordsOf(line);
  const end = words.findIndex((word) => !word.startsWith('--'));
  const flags = end < 0 ? words : words.slice(0, end);
  const rest = [keyword, ...flags].reduce((text, word) => text.slice(word.length).trimStart(), line.trim());

  return { keyword: keyword.toUpperCase(), flags, rest };
}

function takeDocument(unread: string[], marker: string, line: number): HereDocument {
  const [, dash, quotedName = ''] = markerPattern.exec(marker)!;
  const name = quotedName.replaceAll(/["'\\]/g, '');
  let text = '';

  while (unread.length > 0) {
    const next = dash === '' ? unread.pop()! : unread.pop()!.replace(/^\t+/, '');
    if (next === name) return { marker, name, text, isLiteral: name !== quotedName };

    text += `${next}\n`;
  }

  throw new Error(`line ${line} of the Dockerfile: the here-document has no end. Add a line with only ${name}`);
}
