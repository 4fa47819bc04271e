import type { Axis, BackupPolicy, Settings } from './settings.ts';

/** The settings that a policy, or the options of a peer, give a value. */
export interface GivenSettings extends Partial<Omit<Settings, 'authority'>> {
  readonly authority?: Partial<Settings['authority']>;
}

/** The place of a single value in the settings. */
export type SettingPath =
  Exclude<keyof Settings, 'authority' | 'backup'> | `authority.${Axis}` | `backup.${keyof BackupPolicy}`;

export type SettingValue = number | string;

/** Settings as single values. */
export type FlatSettings = ReadonlyMap<SettingPath, SettingValue>;

export function flatten(settings: GivenSettings): FlatSettings {
  const values = new Map<string, SettingValue>();
  for (const [name, value] of Object.entries(settings)) {
    if (typeof value !== 'object') {
      if (value !== undefined) values.set(name, value);
      continue;
    }
    for (const [inner, one] of Object.entries<SettingValue>({ ...value })) values.set(`${name}.${inner}`, one);
  }
  return values as FlatSettings;
}

export function unflatten(values: FlatSettings): GivenSettings {
  const settings: Record<string, unknown> = {};
  for (const [path, value] of values) {
    const [name = '', inner] = path.split('.');
    settings[name] = inner === undefined ? value : { ...(settings[name] as object | undefined), [inner]: value };
  }
  return settings;
}
