import { type Bytes, bytesOfText, concatBytes } from '../../foundation/base/index.ts';

const lineEnd = bytesOfText('\r\n');

/** Returns the bytes of a pipeline of commands. Strings become UTF-8. */
export function encodeCommands(commands: readonly (readonly (string | Bytes)[])[]): Bytes {
  const parts: Bytes[] = [];
  for (const words of commands) {
    parts.push(bytesOfText(`*${words.length}\r\n`));

    for (const word of words) {
      const bytes = typeof word === 'string' ? bytesOfText(word) : word;
      parts.push(bytesOfText(`$${bytes.length}\r\n`), bytes, lineEnd);
    }
  }
  return concatBytes(parts);
}
