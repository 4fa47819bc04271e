import { expect, test } from 'vitest';
import { hasHiddenSetting } from './sessionState.ts';

test.each([
  ["SET app.user_id = '7'", true],
  ['set session "app".tenant to 3', true],
  ["select set_config('app.user_id', $1, false)", true],
  ['select set_config($1, $2, $3)', true],
  ["select set_config('a.b', '1', false), set_config('c.d', '2', true)", true],
  ["SET LOCAL app.user_id = '7'", false],
  ["select set_config('app.user_id', $1, true)", false],
  ["select set_config('search_path', '', false)", false],
  ["set time zone 'UTC'", false],
  ['update t set price = 1.5', false],
])('%s leaves a setting that a move would lose: %s', (text, expected) => {
  expect(hasHiddenSetting(text)).toBe(expected);
});
