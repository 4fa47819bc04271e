import { expect, test } from 'vitest';
import { parseAppFile } from './appFile.ts';

const services = 'services: { web: { command: x } }\n';

test('a file that was pasted with its Markdown fence is read', () => {
  expect(parseAppFile(`\`\`\`yaml\nname: shop\n${services}\`\`\`\n`).value.name).toBe('shop');
});

test('a non-breaking space is named where it breaks a line, and allowed in a value', () => {
  const problem = { line: 1, column: 6, text: expect.stringContaining('non-breaking') };

  expect(parseAppFile(`name:\u00a0shop\n${services}`).error).toEqual([problem]);
  expect(parseAppFile(`build: echo a\u00a0b\n${services}`).value.build).toBe('echo a\u00a0b');
  expect(parseAppFile(`build: echo a\u00a0b\nshell: fish\n${services}`).error).toMatchObject([{ line: 2 }]);
});

test('one tab is one problem', () => {
  const { error } = parseAppFile('services:\n  web:\n\tcommand: x\n    path: /\n    check: /\n  api: { command: x }\n');

  expect(error).toMatchObject([{ line: 3, text: expect.stringContaining('A tab') }]);
});

test('keywords may have capitals', () => {
  const text = 'shell: BASH\nservices: { a: { store: Redis }, b: { command: x, isolation: None } }';

  expect(parseAppFile(text)).toEqual(parseAppFile(text.toLowerCase()));
});
