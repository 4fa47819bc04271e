/** The settings that a document may not end by leaving them out. It ends one with the value `none`. */
import { flatten, type GivenSettings, type SettingPath, type SettingValue, unflatten } from '../index.ts';
import { fields } from './fields.ts';

export const protectedGroups: readonly string[] = ['backup', 'alerts', 'dns'];

/** Without one of these, backups stop or are removed sooner, a receiver gets nothing, or DNS leads to lost servers. */
export const protectedPaths: readonly SettingPath[] = [
  ...(['backup.folder', 'backup.repository', 'backup.weekly', 'backup.monthly', 'backup.protectMs'] as const),
  ...(Object.keys(fields) as SettingPath[]).filter((path) => groupOf(path) === 'alerts'),
  'dnsProvider',
  'dnsAddresses',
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

  const everyMs = values.backup?.everyMs ?? 0;
  if (isOmitted('backup.everyMs') && everyMs > before.backup!.everyMs)
    lines.push(`${fields['backup.everyMs'].name}: ${everyMs / 3_600_000} h`);

  return [...new Set(lines)];
}

/** Takes each group from the policy `before` in which the settings would end a protection, and names those groups. */
export function withProtectionsOf(
  before: GivenSettings,
  values: GivenSettings,
): { readonly values: GivenSettings; readonly kept: readonly string[] } {
  const old = flatten(before);
  const next = new Map(flatten(values));
  const ended = protectedPaths.filter((path) => old.has(path) && !next.has(path));
  const kept = [...new Set(ended.map(groupOf))];

  const added = knownValuesOf(before).filter(([path]) => kept.includes(groupOf(path)));
  for (const [path] of knownValuesOf(values)) if (kept.includes(groupOf(path))) next.delete(path);

  return { values: unflatten(new Map([...next, ...added])), kept };
}

function hasGroup(settings: GivenSettings, group: string): boolean {
  return knownValuesOf(settings).some(([path]) => groupOf(path) === group);
}

/** A later version may have stored further settings. */
function knownValuesOf(settings: GivenSettings): readonly (readonly [SettingPath, SettingValue])[] {
  return [...flatten(settings)].filter(([path]) => Object.hasOwn(fields, path));
}
