import { flatten, type GivenSettings, type SettingPath, unflatten } from '../../../management/autopilot/index.ts';
import type { CheckedOptions } from './options.ts';

type SettingOption = 'memberDeadMs' | 'splitBytes' | 'splitCommands' | 'mergeBytes' | 'scrubHours';

/** The setting that an option gives a value, and what to multiply the option with. */
const settingsOfOptions: Readonly<Record<SettingOption, readonly [setting: SettingPath, factor: number]>> = {
  memberDeadMs: ['memberDeadMs', 1],
  splitBytes: ['cellBytesMax', 1],
  splitCommands: ['cellCommandsMax', 1],
  mergeBytes: ['mergeBytesMax', 1],
  scrubHours: ['scrubEveryMs', 3_600_000],
};

/** The settings that options of this peer give a value. They hold until the policy sets the same. */
export function settingsIn(options: Pick<CheckedOptions, SettingOption>): Omit<GivenSettings, 'authority'> {
  const values = new Map<SettingPath, number>();
  for (const [name, [setting, factor]] of Object.entries(settingsOfOptions)) {
    const value = options[name as SettingOption];
    if (value !== undefined) values.set(setting, value * factor);
  }
  return unflatten(values);
}

/** Says which options do not hold, because the policy sets the same for all peers; undefined if all hold. */
export function ignoredOptions(given: Pick<CheckedOptions, SettingOption>, policy: GivenSettings): string | undefined {
  const set = flatten(policy);
  const ignored = Object.entries(settingsOfOptions).flatMap(([name, [setting]]) =>
    given[name as SettingOption] !== undefined && set.has(setting) ? name : [],
  );
  if (ignored.length === 0) return undefined;

  const options = ignored.length === 1 ? `the option ${ignored[0]} is` : `the options ${ignored.join(', ')} are`;
  return `The policy sets the same for all peers, so ${options} ignored. selfman policy shows the values.`;
}
