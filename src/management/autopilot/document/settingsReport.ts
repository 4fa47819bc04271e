import type { SettingReport } from '../../httpApi/index.ts';
import {
  defaultSettings,
  type EffectiveSettings,
  flatten,
  type GivenSettings,
  type SettingPath,
  type SettingValue,
} from '../index.ts';
import { fields } from './fields.ts';

/** All settings of a peer, in the order of the manual, with their values as a document writes them. */
export function settingsReport({ values, sources }: EffectiveSettings): readonly SettingReport[] {
  return Object.entries(fields).map(([path, { name }]) => ({
    name,
    value: textOf(path as SettingPath, values.get(path as SettingPath)),
    from: sources.get(path as SettingPath) ?? 'default',
  }));
}

/** The settings that differ between two policies, such as `goals.cpu: 70% (default) -> 60%`. */
export function changesBetween(before: GivenSettings, after: GivenSettings): readonly string[] {
  const defaults = flatten(defaultSettings);
  const old = flatten(before);
  const next = flatten(after);
  return Object.entries(fields).flatMap(([key, { name }]) => {
    const path = key as SettingPath;
    if (old.get(path) === next.get(path)) return [];
    const [from, to] = [old, next].map((values) =>
      values.has(path) ? shown(path, values.get(path)) : `${textOf(path, defaults.get(path))} (default)`,
    );
    return [`${name}: ${from} -> ${to}`];
  });
}

/** Changes end up in the logs of pipelines, which must have no secrets. */
function shown(path: SettingPath, value: SettingValue | undefined): string {
  const text = textOf(path, value);
  return fields[path].notation.masked?.(text) ?? text;
}

function textOf(path: SettingPath, value: SettingValue | undefined): string {
  return value === undefined ? 'none' : fields[path].notation.print(value);
}
