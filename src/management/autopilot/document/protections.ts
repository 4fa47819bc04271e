/** The settings that a document may not end by leaving them out. It ends one with the value `none`. */
import { flatten, type GivenSettings, type SettingPath, type SettingValue, unflatten } from '../index.ts';
import { fields } from './fields.ts';

export const protectedGroups: readonly string[] = ['backup', 'alerts', 'dns'];

/** Without one of these, backups stop or are removed sooner, a receiver gets nothing, or DNS leads to lost servers. */
export const protectedPaths: readonly SettingPath[] = [
  ...(['backup.folder', 'backup.repository', 'backup.weekly', 'backup.monthly', 'backup.protectMs'] as const),
  ...(Object.keys(fields) as SettingPath[]).filter((path) => groupOf(path) === 'alerts'),
  'dnsProvider',
];

function groupOf(path: SettingPath): string {
  return fields[path].name.split('.')[0]!;
}

/** A document as it was read. */
export interface ReadPolicy {
  readonly values: GivenSettings;
  /** The settings that it names, and the settings and groups that it gives the value `none`. */
  readonly named: ReadonlySet<string>;
  readonly ended: ReadonlySet<string>;
}

/** Returns the lines that a document needs, if it is to end the protections of the policy `before` that it leaves out. */
export function missingLinesOf(before: GivenSettings, { values, named, ended }: ReadPolicy): readonly string[] {
  const old = flatten(before);
  const isOmitted = (path: SettingPath): boolean =>
    old.has(path) && !named.has(fields[path].name) && !ended.has(fields[path].name) && !ended.has(groupOf(path));
  const lines = protectedPaths
    .filter(isOmitted)
    .map((path) => `${hasGroup(values, groupOf(path)) ? fields[path].name : groupOf(path)}: none`);

  const keep = values.backup?.keep;
  const keepsFewer = keep !== undefined && keep < (before.backup?.keep ?? 0) && isOmitted('backup.keep');
  if (keepsFewer) lines.push(`${fields['backup.keep'].name}: ${keep}`);

  return [...new Set(lines)];
}

/** Adds the protected groups of the policy `before` that the settings lack, and names them. */
export function withProtectionsOf(
  before: GivenSettings,
  values: GivenSettings,
): { readonly values: GivenSettings; readonly kept: readonly string[] } {
  const kept = protectedGroups.filter((group) => hasGroup(before, group) && !hasGroup(values, group));
  const added = knownValuesOf(before).filter(([path]) => kept.includes(groupOf(path)));

  return { values: unflatten(new Map([...flatten(values), ...added])), kept };
}

function hasGroup(settings: GivenSettings, group: string): boolean {
  return knownValuesOf(settings).some(([path]) => groupOf(path) === group);
}

/** A later version may have stored further settings. */
function knownValuesOf(settings: GivenSettings): readonly (readonly [SettingPath, SettingValue])[] {
  return [...flatten(settings)].filter(([path]) => Object.hasOwn(fields, path));
}
