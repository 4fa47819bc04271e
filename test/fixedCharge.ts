import { readGuide, scriptIn } from './guideBlock.ts';

/** Returns the test of the double charge in the manual, with the fix that follows it there. */
export function fixedCharge(): string {
  const [, wrong, right] = /```diff\n- +(.*)\n\+ +(.*)\n/.exec(readGuide('program/app-tests'))!;
  return scriptIn('docs/program/app-tests.md', 'charge').replace(wrong!, right!);
}
