import { quotedLengthMax } from './limits.ts';

/** An error in a document. Lines and columns count from 1. */
export interface Problem {
  readonly line: number;
  readonly column: number;
  /** One or two sentences: the error, then the correction. */
  readonly text: string;
}

/** The problem as a line of text. */
export function textOfProblem({ line, column, text }: Problem): string {
  return `line ${line}, column ${column}: ${text}`;
}

/** A text from the document, on one line. Invisible characters are escaped. */
export function quoted(text: string): string {
  const short = text.length > quotedLengthMax ? `${text.slice(0, quotedLengthMax)}...` : text;
  return short.replace(/(?! )[\p{C}\p{Z}]/gu, (one) => `\\u{${one.codePointAt(0)?.toString(16)}}`);
}
