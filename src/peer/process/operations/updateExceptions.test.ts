import { expect, test } from 'vitest';
import { readPolicy } from '../../../management/autopilot/document/index.ts';
import { addedExceptions, exceptionWarnings, misspellingIn } from './updateExceptions.ts';

const settingsOf = (except: string) => readPolicy(`updates: { except: [${except}] }`).value.values;

test('only new names are checked, so a removed application blocks no policy', () => {
  expect(addedExceptions(settingsOf('gone=off'), settingsOf('gone=off, wiki=minor, wiki=14d'))).toEqual(['wiki']);
});

test('a name that resembles an application without an exception is refused', () => {
  expect(misspellingIn(['stroe'], settingsOf('stroe=off'), ['store'])).toContain('Write store');
  expect(misspellingIn(['store2'], settingsOf('store=off, store2=off'), ['store'])).toBeUndefined();
});

test('another unknown name gets a warning', () => {
  expect(misspellingIn(['wiki'], settingsOf('wiki=off'), ['store'])).toBeUndefined();
  expect(exceptionWarnings(['wiki', 'store'], ['store'])).toEqual([expect.stringContaining('names wiki')]);
});
