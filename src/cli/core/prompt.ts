import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { Exit } from './exit.ts';

/**
 * The secret line of `selfman join` or `selfman login`: the argument, or else a line of standard input, which a terminal
 * does not show. The line may begin with the command itself.
 */
export async function secretLine(given: string | undefined, printedBy: string): Promise<string> {
  const line = given ?? (await askHidden(`Paste the line that ${printedBy} printed: `));
  const word = line.trim().split(/\s+/).at(-1)!;
  if (word === '') throw new Exit(2, `No line was given. Use the one that ${printedBy} printed.`);
  return word;
}

/** Only a terminal is asked, so that scripts need no option. */
export async function isConfirmed(question: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return true;

  process.stderr.write(`${question} [y/N] `);
  const lines = createInterface({ input: process.stdin, terminal: false });

  try {
    for await (const line of lines) return /^y(es)?$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}

/** Returns the first line of standard input that is not empty. Only a terminal gets the question, and shows no answer. */
export async function askHidden(question: string): Promise<string> {
  const terminal = process.stdin.isTTY === true;
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output, terminal });
  if (terminal) process.stderr.write(question);

  try {
    for await (const line of lines) if (line.trim() !== '') return line;
    return '';
  } finally {
    lines.close();
    if (terminal) process.stderr.write('\n');
  }
}
