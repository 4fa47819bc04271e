import { expect, test } from 'vitest';
import { systemRecords } from '../../../store/records/index.ts';
import { defaultSettings, effectiveSettings } from '../index.ts';

const policyJson = systemRecords.policy.codec;

test('the policy comes before the options of a peer, and those before the defaults', () => {
  const options = { cellBytesMax: 2 ** 30, memberDeadMs: 5_000 };
  const { settings, sources } = effectiveSettings({ memberDeadMs: 90_000, authority: { tune: 'off' } }, options);
  expect(settings).toEqual({
    ...defaultSettings,
    cellBytesMax: 2 ** 30,
    memberDeadMs: 90_000,
    authority: { ...defaultSettings.authority, tune: 'off' },
  });
  const paths = ['memberDeadMs', 'cellBytesMax', 'scrubEveryMs', 'authority.tune', 'authority.heal'] as const;
  expect(paths.map((path) => sources.get(path))).toEqual(['policy', 'option', 'default', 'policy', 'default']);
});

test('cells that are split early are also merged early, or they would be split again', () => {
  const { settings, sources } = effectiveSettings({}, { cellBytesMax: 2 ** 20 });
  expect([settings.mergeBytesMax, sources.get('mergeBytesMax')]).toEqual([2 ** 19, 'option']);
});

test('a stored policy keeps the values that mean never', () => {
  const values = { scrubEveryMs: Number.POSITIVE_INFINITY, mergeBytesMax: 0 };
  const record = { version: 1, text: 'scrub: "never" # :"Infinity"', values, atMs: 1, by: 'Infinity' };
  expect(policyJson.decode(policyJson.encode(record)).values).toEqual(values);
  expect(policyJson.decode(policyJson.encode(record)).text).toBe(record.text);
});
