import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { passedBytesMax } from './limits.ts';

const program = `
import { countPassedBytes } from '${new URL('../../../dist/foundation/network/passedBytes.js', import.meta.url)}';

let mostBytes = 0;
for (let i = 0; i < 256; i++) {
  countPassedBytes(Buffer.allocUnsafe(1024 * 1024));
  mostBytes = Math.max(mostBytes, process.memoryUsage().arrayBuffers);
}
console.log(mostBytes);`;

test('chunks that were passed on do not pile up', () => {
  const flags = ['--no-concurrent-array-buffer-sweeping', '--input-type=module'];
  const printed = execFileSync(process.execPath, [...flags, '-e', program], { encoding: 'utf8' });

  expect(Number(printed)).toBeLessThan(1.5 * passedBytesMax);
});
