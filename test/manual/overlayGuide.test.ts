import { expect, test } from 'vitest';
import { wrongBlocks } from './exampleGuide.ts';
import { runBlock } from './guideBlock.ts';

test('every block of the guide is run by a test, or stands in the example as it is', () => {
  expect(wrongBlocks('program/overlay', 'overlay', ['real', 'simulated'])).toEqual([]);
});

test('two nodes find the holder of a key over real sockets', () => {
  expect(runBlock('program/overlay', 'real')).toBe('true\n');
});

test('simulated nodes form one ring after cuts', () => {
  expect(runBlock('program/overlay', 'simulated')).toBe('[]\n');
});
