import { parse } from 'dotenv';
import { failure, type Result, success } from '../../foundation/base/index.ts';

/**
 * Returns the values of a `.env` file as the dotenv package reads them. Fails with the first line that dotenv would
 * skip without a word, other than a comment.
 */
export function parseEnvFile(text: string): Result<Readonly<Record<string, string>>, string> {
  const values = parse(text);
  const lines = text.split(/\r\n?|\n/);
  const parsed = JSON.stringify(values);

  // A line without a name may continue a quoted value. Then the result changes without it.
  const isSkipped = (line: string, index: number): boolean =>
    !/^\s*(#|$)/.test(line) &&
    Object.keys(parse(line)).length === 0 &&
    JSON.stringify(parse(lines.toSpliced(index, 1).join('\n'))) === parsed;
  const skipped = lines.find(isSkipped);
  return skipped === undefined ? success(values) : failure(skipped.trim());
}
