import { expect, test } from 'vitest';
import { parsePolicy } from '../document/index.ts';
import { defaultSettings } from './settings.ts';
import { updateSettingsOf } from './updateSettings.ts';

const dayMs = 86_400_000;

test('an exception replaces one setting of one application', () => {
  const { value } = parsePolicy('updates: { mode: act, wait: 0, except: [shop=off, wiki=Minor, wiki=14d] }');
  const settings = { ...defaultSettings, ...value };

  expect(updateSettingsOf(settings, 'shop')).toEqual({ mode: 'off', reach: 'patch', waitMs: 0 });
  expect(updateSettingsOf(settings, 'wiki')).toEqual({ mode: 'act', reach: 'minor', waitMs: 14 * dayMs });
  expect(updateSettingsOf(settings, 'wiki-2')).toEqual({ mode: 'act', reach: 'patch', waitMs: 0 });
});

test.each(['shop', 'shop=major', 'shop=91d', 'shop.web=off', '=off', 'shop=3'])(
  'the exception %s is refused',
  (entry) => {
    expect(parsePolicy(`updates: { except: "${entry}" }`).ok).toBe(false);
  },
);
