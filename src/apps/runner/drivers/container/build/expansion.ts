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

/** Replaces the references that cut or change a value, which `buildah` 1.33 and older cannot read. */
export function replacePatterns(text: string, replace: (reference: string) => string): string {
  return text.replaceAll(inDocument, (part) => (/^\$\{\w+[#%/]/.test(part) ? replace(part) : part));
}

/** Returns a word that expands to the text. */
export function quoteWord(text: string): string {
  return `"${text.replaceAll(/["$\\]/g, '\\$&')}"`;
}

/** Returns the expression for a pattern with `*`, `?` and `[…]`. */
export function wildcardPattern(pattern: string): RegExp {
  return new RegExp(`^${wildcardSource(pattern)}$`, 's');
}

function wildcardSource(pattern: string): string {
  return pattern.replaceAll(/\[\^?[\w.-]+\]|\*+|\W/g, (part) => {
    if (part.startsWith('*')) return '.*';
    if (part === '?') return '.';

    return part.length > 1 ? part : `\\${part}`;
  });
}

/** `/` replaces the first match in a value, and `//` each one. `word`: the pattern, a slash, and its replacement. */
function substitute(value: string, operator: string, word: string, variables: Variables): string {
  const [, pattern = '', replacement = ''] = /^((?:\\.|[^/])*)(?:\/(.*))?$/s.exec(word)!;
  const source = wildcardSource(expandWord(pattern, variables));

  return value.replace(new RegExp(source, operator === '//' ? 'gs' : 's'), () => expandWord(replacement, variables));
}

/** `#` removes the shortest prefix that matches, and `%` the shortest suffix. Doubled, they remove the longest one. */
function trim(value: string, operator: string, pattern: RegExp): string {
  const lengths = Array.from({ length: value.length + 1 }, (_, index) => index);
  if (operator.length > 1) lengths.reverse();

  if (operator.startsWith('#')) return value.slice(lengths.find((length) => pattern.test(value.slice(0, length))));

  const ends = lengths.map((length) => value.length - length);
  return value.slice(
    0,
    ends.find((end) => pattern.test(value.slice(end))),
  );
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

  const [, name, colon, operator = '', word = ''] = /^\$\{(\w+)(?:(:?)([-+?]|##?|%%?|\/\/?)(.*))?\}$/s.exec(part) ?? [];
  if (name === undefined) return part;

  const value = variables.get(name);
  if (/[#%]/.test(operator)) return trim(value ?? '', operator, wildcardPattern(expandWord(word, variables)));

  if (operator.startsWith('/')) return substitute(value ?? '', operator, word, variables);

  const isSet = value !== undefined && !(colon === ':' && value === '');
  if (operator === '+') return isSet ? expandWord(word, variables) : '';
  if (operator === '?' && !isSet) throw new Error(`the build argument ${name} is missing. ${word}`.trim());

  return isSet ? value : expandWord(word, variables);
}
