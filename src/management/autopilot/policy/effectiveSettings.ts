import { type FlatSettings, flatten, type GivenSettings, type SettingPath, unflatten } from './flatSettings.ts';
import { defaultSettings, type Settings } from './settings.ts';

/** Where the value of a setting comes from: the policy for all peers, an option of this peer, or neither. */
export type SettingSource = 'policy' | 'option' | 'default';

export interface EffectiveSettings {
  readonly settings: Settings;
  readonly values: FlatSettings;
  readonly sources: ReadonlyMap<SettingPath, SettingSource>;
}

/** The settings that hold at a peer. The policy comes before the options of the peer, and those before the defaults. */
export function effectiveSettings(policy: GivenSettings, options: GivenSettings): EffectiveSettings {
  const values = new Map(flatten(defaultSettings));
  const sources = new Map<SettingPath, SettingSource>([...values.keys()].map((path) => [path, 'default']));
  for (const [source, given] of [['option', options] as const, ['policy', policy] as const]) {
    for (const [path, value] of flatten(given)) {
      values.set(path, value);
      sources.set(path, source);
    }
  }

  const merged = { ...defaultSettings, ...unflatten(values) } as Settings;
  const mergeBytesMax = mergeBytesLimit(merged);
  if (merged.mergeBytesMax <= mergeBytesMax) return { settings: merged, values, sources };

  values.set('mergeBytesMax', mergeBytesMax);
  sources.set('mergeBytesMax', sources.get('cellBytesMax') ?? 'default');
  return { settings: { ...merged, mergeBytesMax }, values, sources };
}

/** Half of the size at which cells are split. Otherwise merged cells would be split again. */
export function mergeBytesLimit({ cellBytesMax }: Pick<Settings, 'cellBytesMax'>): number {
  return cellBytesMax / 2;
}
