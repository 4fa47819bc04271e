import { expect, test } from 'vitest';
import { AppDocument } from './appDocument.ts';

test('a file that was pasted with its Markdown fence is read', () => {
  const { problems, root } = new AppDocument('```yaml\nname: shop\n```\n');
  expect([problems, root.entries?.map(([name, { text }]) => [name, text])]).toEqual([[], [['name', 'shop']]]);
});
