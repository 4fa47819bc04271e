import { trialBytesDefault } from '../../backup/index.ts';
import { defaultSettings, dnsTtlMsDefault, flatten, type SettingPath } from '../index.ts';
import { fields } from './fields.ts';
import { backupEveryMs, backupsKept } from './limits.ts';
import { webAddress } from './notation.ts';

/** A valid value of each setting: its default, if it has one. */
const examples = flatten({
  ...defaultSettings,
  baseDomain: 'apps.example.org',
  commands: 'private',
  proxies: 'cloudflare',
  dnsProvider: 'cloudflare://TOKEN',
  dnsNames: 'example.org, *.apps.example.org',
  dnsAddresses: 'a=203.0.113.7',
  dnsTtlMs: dnsTtlMsDefault,
  updateExceptions: 'shop=off, wiki=minor',
  alertEmail: 'smtp://USER:PASSWORD@mail.example.org:587?to=ops@example.org&from=selfman@example.org',
  backup: {
    folder: '/srv/backups',
    repository: 'https://KEY:SECRET@s3.example.org/BUCKET',
    everyMs: backupEveryMs,
    keep: backupsKept,
    weekly: 4,
    monthly: 12,
    trialBytes: trialBytesDefault,
    protectMs: 14 * 86_400_000,
  },
});

const intro = `# The policy of this system, the same for all peers. To set a value, remove the # before it. Then run
# selfman policy set with the name of this file. Values that are not set keep their defaults.`;

/** A document in which nothing is set yet, with all settings and their defaults as comments. */
export function template(): string {
  const lines: string[] = [];
  let group = '';
  for (const [path, { name, about }] of Object.entries(fields)) {
    const [first = '', last] = name.split('.');
    if (first !== group) lines.push('', ...(last === undefined ? [] : [`${first}:`]));
    group = first;
    const line = `${last === undefined ? '' : '  '}#${last ?? first}: ${exampleOf(path as SettingPath)}`;
    lines.push(`${line.padEnd(36)} # ${about.replaceAll('`', '')}`);
  }
  return `${intro}\n${lines.join('\n')}\n`;
}

/** A line that is valid in a group; the name of the whole document is empty. */
export function exampleIn(group: string): string {
  const [path, { name }] = Object.entries(fields).find(([, field]) => isIn(group, field.name))!;
  return `${name.slice(name.indexOf('.') + 1)}: ${exampleOf(path as SettingPath)}`;
}

function isIn(group: string, name: string): boolean {
  return group === '' ? !name.includes('.') : name.startsWith(`${group}.`);
}

function exampleOf(path: SettingPath): string {
  const { notation } = fields[path];
  return notation === webAddress ? 'https://example.org/a' : notation.print(examples.get(path)!);
}
