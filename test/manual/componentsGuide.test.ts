import { expect, test } from 'vitest';
import { readGuide, runBlock } from './guideBlock.ts';

const guide = readGuide('program/components');

/** Returns the output that the guide gives for a block: the following block without a language. */
function said(name: string): string {
  const behind = guide.slice(guide.indexOf(`<!-- test: ${name} -->`));
  return /```\n\n```\n([\s\S]*?)```/.exec(behind)![1]!;
}

test('the first component of the guide greets', () => {
  expect(runBlock('program/components', 'first')).toBe('hello Ada, you are number 1\n');
  expect(guide).toContain('The program prints `hello Ada, you are number 1`');
});

test.each(['channels', 'supervision', 'query', 'replacement'])(
  'the block %s of the guide prints what it says',
  (name) => {
    expect(runBlock('program/components', name)).toBe(said(name));
  },
);
