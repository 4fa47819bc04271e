import { quoted, similarTo } from '../../../../../management/autopilot/document/index.ts';
import { entryOf } from '../../../index.ts';
import type { Findings } from './findings.ts';
import { isNull, membersOf, type Setting } from './setting.ts';
import { entriesOf } from './values.ts';

/** The keys of a group. Each text lists some, with spaces between them. */
export interface Keys {
  readonly honoured: string;
  /** They get a note. */
  readonly ignored?: string;
  /** Keys by the reason for which they are refused. */
  readonly refused?: Readonly<Record<string, string>>;
  /** Keys that are valid in another place. */
  readonly misplaced?: { readonly keys: string; readonly place: string };
}

/** The values of refused keys that ask for nothing but the default. */
const defaults: Readonly<Record<string, RegExp>> = {
  network_mode: /^(bridge|default)$/,
  ipc: /^(private|shareable)$/,
  cgroup: /^private$/,
  runtime: /^runc$/,
  isolation: /^default$/,
  network: /^default$/,
  mode: /^replicated$/,
  driver: /^(local|bridge|overlay|default)$/,
  propagation: /^r?private$/,
};

export function checkKeys(group: Setting | undefined, keys: Keys, findings: Findings): void {
  const { honoured, ignored = '', refused = {}, misplaced } = keys;

  for (const setting of findings.attempt(() => entriesOf(group)) ?? []) {
    const { key } = setting;
    const isIn = (list: string): boolean => list.split(/\s+/).includes(key);
    if (key !== 'x-selfman' && /^x-self.?man.?$/i.test(key))
      findings.report(setting, `The settings in ${key} would have no effect. Write x-selfman.`);
    if (isIn(honoured) || key.startsWith('x-')) continue;

    const [reason] = Object.entries(refused).find(([, list]) => isIn(list)) ?? [];
    if (isIn(ignored)) findings.note(setting, `${key} is ignored`);
    else if (misplaced && isIn(misplaced.keys)) findings.report(setting, `${key} belongs ${misplaced.place}.`);
    else if (reason === undefined) findings.report(setting, `Unknown key ${quoted(key)}. ${adviceFor(key, honoured)}`);
    else if (!isDefault(setting)) findings.report(setting, `${key} is not supported: ${reason}. Remove it.`);
  }
}

export function isDefault(setting: Setting): boolean {
  const { key, text, items, entries } = setting;
  // Templates fill these options from variables that most users leave empty.
  if (key === 'driver_opts' && entries !== undefined)
    return membersOf(setting).every((one) => one.text === '' || isNull(one));
  if (text === undefined) return !items?.length && !entries?.size;
  return text === '' || text === 'false' || (entryOf(defaults, key)?.test(text) ?? false);
}

function adviceFor(key: string, honoured: string): string {
  const similar = similarTo(
    key,
    honoured.split(/\s+/).map((one) => [one, one] as const),
  );
  return similar === undefined ? 'Check its indentation, or remove it.' : `Did you mean ${similar}?`;
}
