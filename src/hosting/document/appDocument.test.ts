import { expect, test } from 'vitest';
import { AppDocument } from './appDocument.ts';

test('a file that was pasted with its Markdown fence is read', () => {
  const { problems, root } = new AppDocument('```yaml\nname: shop\n```\n');
  expect([problems, root.entries?.map(([name, { text }]) => [name, text])]).toEqual([[], [['name', 'shop']]]);
});

test('a non-breaking space is named where it breaks a line, and allowed in a value', () => {
  const problem = { line: 1, column: 6, text: expect.stringContaining('non-breaking') };
  expect(new AppDocument('name:\u00a0shop\nbuild: make\n').problems).toContainEqual(problem);
  expect(new AppDocument('build: echo a\u00a0b\n').problems).toEqual([]);
});
