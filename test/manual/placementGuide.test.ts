import { expect, test } from 'vitest';
import { readGuide, runBlock } from './guideBlock.ts';

test.each(['remote', 'rollout'])('the block %s of the guide prints what it says', (name) => {
  const guide = readGuide('program/remote-components');
  const behind = guide.slice(guide.indexOf(`<!-- test: ${name} -->`));
  const [, said] = /```\n\n```\n([\s\S]*?)```/.exec(behind)!;
  expect(runBlock('program/remote-components', name)).toBe(said);
});
