import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const program = `
import { setImmediate as turn } from 'node:timers/promises';
import { keepTickShape } from '${new URL('../../../dist/foundation/network/tickShape.js', import.meta.url)}';

keepTickShape();
for (let round = 0; round < 3; round++) {
  for (let i = 0; i < 100; i++) process.nextTick(() => {});
  await turn();
  for (let i = 0; i < 5; i++) gc();
}
%DebugPrint(process.nextTick);`;

test('ticks stay on the fast path of V8 after collections of an idle thread', () => {
  const flags = ['--expose-gc', '--allow-natives-syntax', '--input-type=module'];
  const printed = execFileSync(process.execPath, [...flags, '-e', program], { encoding: 'utf8' });

  const cacheStates = printed.match(/(?<=slot #\d+ \w+ )[A-Z]+MORPHIC/g);
  expect(new Set(cacheStates)).toEqual(new Set(['MONOMORPHIC']));
});
