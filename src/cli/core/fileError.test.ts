import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exitOfFile } from './fileError.ts';

function thrownBy(work: () => unknown): unknown {
  try {
    work();
  } catch (error) {
    return error;
  }
  throw new Error('nothing was thrown');
}

const here = import.meta.filename;

test.each([
  [() => readFileSync('no such.json'), 'Cannot open no such.json: no such file or directory.'],
  [() => writeFileSync('no/such.svg', ''), 'Cannot open no/such.svg: no such file or directory.'],
  [() => readFileSync(import.meta.dirname), 'Cannot open a folder as a file: illegal operation on a directory.'],
  [() => readdirSync(here), `Cannot open ${here}: not a directory.`],
])('the error for a file that cannot be opened has its path and the reason', (work, words) => {
  expect(exitOfFile(thrownBy(work))).toMatchObject({ code: 2, message: expect.stringContaining(words) });
});

test('other errors are bugs and are not converted', () => {
  expect(exitOfFile(new TypeError('x is not a function'))).toBe(undefined);
});
