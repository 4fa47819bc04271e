import { composeValuesMax } from '../../limits.ts';
import { refuse } from './findings.ts';
import { groupAt, isNull, membersOf, type Setting } from './setting.ts';

/** Commands are replaced as a whole, and a variable without a value replaces one that has a value. */
const replacedPattern = /^\/services\/[^/]+\/(command|entrypoint|healthcheck\/test|(environment|build\/args)\/.*)$/;

/**
 * Merges groups by their keys, and appends lists. Of several mounts with one target, the reader takes the last one.
 * `path`: the keys that lead to both settings, each after a slash.
 */
export function merged(base: Setting | undefined, next: Setting, path = ''): Setting {
  if (base === undefined || base.tag === '!reset') return next;
  if (next.tag === '!reset' || next.tag === '!override' || replacedPattern.test(path)) return next;
  if (isNull(next)) return base;

  if (base.items !== undefined && next.items !== undefined) {
    const items = [...base.items, ...next.items];
    return items.length <= composeValuesMax ? { ...next, items } : refuse(next, 'The merged list is too long.');
  }

  if (base.entries === undefined || next.entries === undefined) return next;

  const changed = membersOf(next).map((one) => merged(base.entries!.get(one.key), one, `${path}/${one.key}`));
  return groupAt(next, [...membersOf(base), ...changed]);
}

/** Removes the settings with `!reset`, and the tags of the others. */
export function withoutTags(setting: Setting): Setting {
  const kept = (all: readonly Setting[]): readonly Setting[] =>
    all.filter(({ tag }) => tag !== '!reset').map(withoutTags);
  const plain = { ...setting, tag: undefined, items: setting.items && kept(setting.items) };

  return setting.entries === undefined ? plain : groupAt(plain, kept(membersOf(setting)));
}
