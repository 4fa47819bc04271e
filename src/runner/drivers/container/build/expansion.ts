import { expandedLengthMax } from './limits.ts';

export type Variables = ReadonlyMap<string, string>;

const reference = String.raw`\$[A-Za-z_]\w*|\$\{(?:[^{}]|\{[^{}]*\})*\}`;
const inWord = new RegExp(String.raw`\\.|'[^']*'|"(?:\\.|[^"\\])*"|${reference}`, 'gs');
const inQuotes = new RegExp(String.raw`\\["$\\]|${reference}`, 'g');
const inDocument = new RegExp(String.raw`\\[$\\]|${reference}`, 'g');

/** Replaces the variables in a word of a Dockerfile, and removes its quotes. */
export function expandWord(word: string, variables: Variables): string {
  return expand(word, inWord, variables);
}

/** Replaces the variables in a here-document. Quotes are ordinary characters there. */
export function expandDocument(text: string, variables: Variables): string {
  return expand(text, inDocument, variables);
}

/** Returns a word that expands to the text. */
export function quoteWord(text: string): string {
  return `"${text.replaceAll(/["$\\]/g, '\\$&')}"`;
}

function expand(text: string, pattern: RegExp, variables: Variables): string {
  let length = 0;

  return text.replaceAll(pattern, (part) => {
    const value = expandPart(part, variables);
    length += value.length;
    if (length > expandedLengthMax) throw new Error(`a value has more than ${expandedLengthMax} characters`);

    return value;
  });
}

function expandPart(part: string, variables: Variables): string {
  if (part.startsWith('\\')) return part.slice(1);
  if (part.startsWith("'")) return part.slice(1, -1);
  if (part.startsWith('"')) return expand(part.slice(1, -1), inQuotes, variables);
  if (!part.startsWith('${')) return variables.get(part.slice(1)) ?? '';

  const [, name, colon, operator, word = ''] = /^\$\{(\w+)(?:(:?)([-+?])(.*))?\}$/s.exec(part) ?? [];
  if (name === undefined) return part;

  const value = variables.get(name);
  const isSet = value !== undefined && !(colon === ':' && value === '');
  if (operator === '+') return isSet ? expandWord(word, variables) : '';
  if (operator === '?' && !isSet) throw new Error(`the build argument ${name} is missing. ${word}`.trim());

  return isSet ? value : expandWord(word, variables);
}
