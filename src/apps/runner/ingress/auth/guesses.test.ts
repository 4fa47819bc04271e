import { expect, test } from 'vitest';
import { Guesses } from './guesses.ts';
import { guessersMax, guessesMax, guessPeriodMs } from './limits.ts';

function exhausted(): Guesses {
  const guesses = new Guesses();
  for (let i = 0; i < guessesMax; i++) guesses.count('a', 0);

  return guesses;
}

test('a client waits until its period ends, and others do not', () => {
  const guesses = exhausted();
  expect([guesses.waitMsOf('a', 1), guesses.waitMsOf('b', 1)]).toEqual([guessPeriodMs - 1, 0]);

  guesses.count('a', guessPeriodMs);
  expect(guesses.waitMsOf('a', guessPeriodMs)).toBe(0);
});

test('the number of clients is limited', () => {
  const guesses = exhausted();
  for (let i = 0; i < guessersMax; i++) guesses.count(String(i), 1);

  expect(guesses.waitMsOf('a', 1)).toBe(0);
});
