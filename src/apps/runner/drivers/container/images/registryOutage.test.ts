import { expect, test } from 'vitest';
import { storedImageLine } from './registryOutage.ts';

const limited = { reference: 'shop:latest', message: 'toomanyrequests: rate limit', mayUseStored: undefined };

test('a tag that cannot be checked fails its deployment, unless that asks for the stored image', () => {
  expect(() => storedImageLine(limited)).toThrow(/shop:latest cannot be checked.*--stored-images/);
  expect(storedImageLine({ ...limited, mayUseStored: true })).toContain('stays as it was last pulled');
});

test('a refused login never leads to the stored image', () => {
  expect(() => storedImageLine({ ...limited, message: 'unauthorized', mayUseStored: true })).toThrow(/^unauthorized$/);
});
