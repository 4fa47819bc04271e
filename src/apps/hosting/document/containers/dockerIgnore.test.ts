import { expect, test } from 'vitest';
import { DockerIgnore } from './dockerIgnore.ts';

test.each([
  ['*.log', 'a.log', 'logs/a.log'],
  ['**/*.log', 'logs/a.log', 'alog'],
  ['/tmp/\r\n# b', 'tmp/a/b', '# b'],
  ['*\n!src\nsrc/x?', 'src/x1', 'src/x12'],
  ['[a-c]+\n[z-a]', 'b+', 'bb'],
])('%j ignores %s, but not %s', (text, ignored, kept) => {
  expect(new DockerIgnore(text).isIgnored(ignored)).toBe(true);
  expect(new DockerIgnore(text).isIgnored(kept)).toBe(false);
});
