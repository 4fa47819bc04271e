import { expect, test } from 'vitest';
import { plainLine } from './logTail.ts';

test.each([
  ['\x1b[32mLOG\x1b[39m \x1b[38;5;3m[Main]\x1b(B\x1b[m Grüße', 'LOG [Main] Grüße'],
  ['\x1b]8;;https://example.org\x07a\x1b]8;;\x1b\\ link', 'a link'],
  ['\x1b[?25l10%\r\x1b[2K100%\r', '10% 100%'],
  ['a\t[0m <b>', 'a\t[0m <b>'],
])('a line for a terminal becomes plain text (%#)', (line, plain) => expect(plainLine(line)).toBe(plain));
