import { failure, type Result, success } from '../../../../foundation/base/index.ts';

export interface CommandWords {
  readonly words: readonly string[];
  /** The text from the first operator of a shell on, such as `&&`. Compose drops it. */
  readonly rest: string;
}

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t' };
const piecePattern = /([ \t\r\n]+)|'([^']*)'|"((?:[^"\\]|\\.)*)"|(\\.)|(`[^`]*`|\$\([^()]*\)|[^'"\\`();&|<>])/gsy;

/** Splits a command as Compose does: by spaces, quotes and backslashes. No shell reads it. */
export function splitCommand(line: string): Result<CommandWords, string> {
  const words: string[] = [];
  let word: string | undefined;
  let end = 0;

  for (const [piece, space, single, double, escaped, plain] of line.matchAll(piecePattern)) {
    end += piece.length;
    if (space !== undefined && word !== undefined) words.push(word);

    const text =
      single ?? (double ?? escaped)?.replaceAll(/\\(.)/gs, (_, letter) => escapes[letter] ?? letter) ?? plain;
    word = text === undefined ? undefined : (word ?? '') + text;
  }

  const rest = line.slice(end);
  if (/^[^;&|<>]/.test(rest)) return failure(`It has a stray ${rest[0]}. Fix the quotes, or write a list of words.`);

  const isDescriptor = rest.startsWith('>') && /^\d/.test(word ?? '');
  if (word !== undefined && !isDescriptor) words.push(word);
  return success({ words, rest });
}
