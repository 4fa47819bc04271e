import { expect, test } from 'vitest';
import { Protection } from '../../../management/autopilot/index.ts';
import { loginAddressesMax, loginDelayMsMax, loginForgetMs } from '../limits.ts';
import { LoginDelays } from './loginDelays.ts';

test('wrong passwords of one host wait longer and longer, and others do not', () => {
  const delays = new LoginDelays(new Protection());
  expect(Array.from({ length: 8 }, (_, i) => delays.wrong('10.0.0.9', i))).toEqual([0, 0, 0, 0, 0, 100, 200, 400]);
  for (let i = 0; i < 100; i++) delays.wrong('10.0.0.9', 10);
  expect(delays.wrong('10.0.0.9', 10)).toBe(loginDelayMsMax);
  expect(delays.wrong('10.0.0.8', 10)).toBe(0);
  expect(delays.wrong('10.0.0.9', 11 + loginForgetMs)).toBe(0);
});

test('many hosts take little memory', () => {
  const delays = new LoginDelays(new Protection());
  for (let i = 0; i < 6; i++) delays.wrong('first', 0);
  for (let i = 0; i < loginAddressesMax; i++) delays.wrong(`host ${i}`, 0);
  expect(delays.wrong('first', 0)).toBe(0);
});
