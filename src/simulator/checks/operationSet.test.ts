import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { OperationSet } from './operationSet.ts';

test('equal sets of operations have equal texts, and different sets have different texts', () => {
  const random = new Random(1);
  for (let round = 0; round < 200; round++) {
    const isOptional = Array.from({ length: 12 }, () => random.chance(0.3));
    const texts = new Map<string, string>();
    const operationSet = new OperationSet(isOptional);
    const taken = new Set<number>();
    for (let move = 0; move < 60; move++) {
      const index = random.below(isOptional.length);
      if (taken.delete(index)) operationSet.giveBack(index);
      else {
        taken.add(index);
        operationSet.take(index);
      }
      const set = [...taken].sort((a, b) => a - b).join(',');
      expect(texts.get(operationSet.text()) ?? set).toBe(set);
      texts.set(operationSet.text(), set);
    }
    expect(new Set(texts.values()).size).toBe(texts.size);
  }
});
