import { expect, test } from 'vitest';
import { sha1Hex } from '../../src/redis/lua/index.ts';
import { sized } from '../fixtures/size.ts';
import { recordedChecksums } from './lua/checksums.ts';
import { evaluate } from './lua/evaluate.ts';
import { batchOf, batchPrograms } from './lua/programs.ts';
import { referenceOutput } from './lua/reference.ts';

const parts = sized({ small: 2, large: 20 });
const partBatches = 5_000 / batchPrograms;

test('the recorded checksums are those of lua5.1', () => {
  const actual = recordedChecksums.map((_, seed) => sha1Hex(referenceOutput(batchOf(seed))).slice(0, 12));
  expect(recordedChecksums).toEqual(actual);
});

test.each(Array.from({ length: parts }, (_, part) => part))('random programs behave as in lua5.1, part %i', (part) => {
  for (let seed = part * partBatches; seed < (part + 1) * partBatches; seed++) {
    const chunk = batchOf(seed);
    const output = String(evaluate(chunk));
    expect(output, `batch ${seed}`).not.toContain('FOREIGN');
    expect(output.split('\n'), `batch ${seed}`).toEqual(referenceOutput(chunk).split('\n'));
  }
});
