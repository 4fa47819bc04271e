import { expect, test } from 'vitest';
import { shapeOfVariable } from '../../../apps/hosting/index.ts';
import { randomValue } from './generatedSecrets.ts';

test.each([
  ['SERVICE_USER_POSTGRES', /^[a-z]{16}$/],
  ['SERVICE_PASSWORD_MYSQL_ROOT', /^(?=.*\d)(?=.*[A-Z])[a-zA-Z\d]{32}$/],
  ['SERVICE_PASSWORDWITHSYMBOLS_64_ADMIN', /^(?=.*[_.]).{64}$/],
  ['SERVICE_BASE64_128_KEY', /^[a-zA-Z\d]{128}$/],
  ['SERVICE_REALBASE64_KEY', /^.{43}=$/],
  ['SERVICE_HEX_64_KEY', /^[a-f\d]{64}$/],
])('%s gets a value like %s', (name, pattern) => {
  expect(randomValue(shapeOfVariable(name))).toMatch(pattern);
});
