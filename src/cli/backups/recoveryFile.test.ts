import { expect, test } from 'vitest';
import { parseRecoveryFile } from './recoveryFile.ts';

const file = { system: '1f', address: 'https://K:S@example.org/b', password: 'ab12' };
const text = JSON.stringify({ format: 'selfman recovery 1', ...file }, undefined, 2);

test.each([
  ['PowerShell', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['a note', Buffer.from(`\ufeff\`\`\`json\n${text}\n\`\`\`\n`)],
  ['a terminal', Buffer.from(`$ selfman backups key\n${text}\nThe recovery file decrypts all backups.`)],
  ['a word processor', Buffer.from(text.replaceAll('"', '\u201d').replaceAll('  ', '\u00a0 '))],
])('a file is read after it has passed through %s', (_, bytes) => {
  expect(parseRecoveryFile(bytes)).toEqual(file);
});

test('no part of a file is taken for the whole', () => {
  const parts = [...text].map((_, length) => text.slice(0, length));

  for (const part of [...parts, 'null', '1', '[]', '{}']) expect(parseRecoveryFile(Buffer.from(part))).toBeUndefined();
});
