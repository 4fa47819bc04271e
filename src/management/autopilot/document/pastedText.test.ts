import { expect, test } from 'vitest';
import { parsePolicy } from './parsePolicy.ts';
import { plainYaml } from './pastedText.ts';

test.each([
  '```yaml\nscrub: 5 h\n```\n',
  '\r\n~~~\r\nscrub: 5 h\r\n~~~',
  '  ```yml\n  scrub: 5 h\n  ```',
  'scrub: 5 h\n```',
])('the Markdown fence of %j is skipped', (text) => {
  expect(parsePolicy(text)).toEqual(parsePolicy('scrub: 5 h'));
});

test('a problem inside a fence has the number of its line', () => {
  expect(parsePolicy('```\nscrub: 5\n```')).toMatchObject({ error: [{ line: 2 }] });
});

test('a fence inside a value stays', () => {
  const text = '  # a note\nbuild: |\n  ```\n';
  expect(plainYaml(text)).toBe(text);
});
