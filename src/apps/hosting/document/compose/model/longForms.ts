import { groupAt, membersOf, type Setting } from './setting.ts';
import type { Variables } from './variables.ts';

/** Replaces the variables in all values. Keys stay as they are, and so does the `content` that Coolify gives a volume. */
export function interpolated(setting: Setting, variables: Variables): Setting {
  const { key, text, items, entries, place } = setting;
  if (text !== undefined) return { ...setting, ...variables.interpolate(text, place) };
  if (items !== undefined) return { ...setting, items: items.map((item) => interpolated(item, variables)) };
  if (entries === undefined) return setting;

  const isLiteral = (member: Setting): boolean => key === 'volumes' && member.key === 'content';
  return groupAt(
    setting,
    membersOf(setting).map((one) => (isLiteral(one) ? one : interpolated(one, variables))),
  );
}

/** Gives each key of a service one of its several forms, so that two definitions can be merged. */
export function withLongForms(group: Setting): Setting {
  return group.entries === undefined ? group : groupAt(group, membersOf(group).map(longFormOf));
}

function longFormOf(setting: Setting): Setting {
  const { key, text } = setting;

  switch (key) {
    case 'build':
      return text === undefined ? withLongForms(setting) : groupAt(setting, [{ ...setting, key: 'context' }]);
    case 'args':
    case 'depends_on':
    case 'environment':
    case 'labels':
    case 'networks':
      return asGroup(setting, /=(.*)/s);
    case 'extra_hosts':
      return asGroup(setting, /[=:](.*)/s);
    case 'dns':
    case 'dns_opt':
    case 'dns_search':
    case 'env_file':
    case 'tmpfs':
      return text === undefined ? setting : { ...setting, text: undefined, items: [setting] };
    default:
      return setting;
  }
}

/** A list with anything but texts stays, and is refused when it is read. */
function asGroup(list: Setting, separator: RegExp): Setting {
  if (!list.items?.every(({ text }) => text !== undefined)) return list;

  const members = list.items.map((item) => {
    const [key = '', text] = item.text!.split(separator);
    return { ...item, key, text, textOffset: key.length + 1 };
  });
  return groupAt(list, members);
}
