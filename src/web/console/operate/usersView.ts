import { h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type AuditReport,
  auditProblemText,
  auditSentenceOf,
  passwordBytes,
  setUserCommand,
  type TokenReport,
  userInLine,
} from '../../../management/httpApi/index.ts';
import { type Role, roleOfRules, roles, rulesOfRole } from '../../../redis/gateway/index.ts';
import { bytesOfText, shown } from '../data/byteText.ts';
import { runCommands } from '../data/commands.ts';
import { action } from '../parts/actions.ts';
import { moment } from '../parts/format.ts';
import { block, card, note, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { request, useJson, useLoaded } from '../parts/requests.ts';
import type { ViewProps } from '../parts/route.ts';

const refreshMs = 10_000;

export function UsersView({ login }: ViewProps): JSX.Element {
  if (!login.isSecured)
    return card(
      'Users and invitations',
      undefined,
      note('This system has no TLS and passwords, so it has no users. Other peers join it with selfman start --join.'),
    );
  if (!login.mayAdminister) return card('Users and invitations', undefined, note('These need the role admin.'));
  return stack(h(Users, {}), h(Tokens, {}), h(Invitations, {}), h(AuditTrail, {}));
}

function Users(): JSX.Element {
  const [secret, setSecret] = useState('');
  const users = useLoaded('users', async () =>
    ((await runCommands('0', ['ACL', 'LIST']))[0] as string[]).map(userInLine),
  );
  const question = {
    title: 'Add a user',
    verb: 'Add user',
    text: 'A user that exists gets a new password and these rights.',
    fields: [
      { label: 'Name' },
      { label: 'Role', choices: roles },
      { label: 'Keys: patterns with commas between them', value: '*' },
    ],
    command: 'selfman user add NAME --role ROLE --keys PATTERNS',
  };

  const add = async ([name = '', role, keys = '']: readonly string[]): Promise<string> => {
    const password = newPassword();
    await runCommands('0', setUserCommand(name, password, keys, rulesOfRole[role as Role]).map(bytesOfText));
    setSecret(`User: ${name}\nPassword: ${password}`);
    return `User ${name} is stored.`;
  };

  const rowOf = ({ name, rules }: ReturnType<typeof userInLine>) => [
    shown(name),
    ...rightsOf(rules),
    action(
      'Remove',
      {
        title: `Remove user ${shown(name)}`,
        verb: 'Remove',
        text: 'Its clients are disconnected.',
        command: `selfman user remove ${shown(name)}`,
      },
      async () => {
        await runCommands('0', ['ACL', 'DELUSER', name]);
        return `User ${shown(name)} is removed.`;
      },
    ),
  ];

  return card(
    'Users',
    action('Add', question, add),
    secret !== '' && [
      note('The password is shown once. Clients also need the certificate that selfman ca prints.'),
      block('New login', secret),
    ],
    whenLoaded(users, (all) => table('Users', ['User', 'Role', 'Keys', 'Action'], all, rowOf)),
  );
}

/** Returns the role and the keys of a user. Rules that are no role are shown as Redis writes them. */
function rightsOf(rules: readonly string[]): readonly JSX.Element[] {
  const isKeyRule = (rule: string): boolean => /^[~%]/.test(rule);
  const patterns = rules.filter(isKeyRule).map((rule) => rule.replace(/^~/, ''));
  const keys = patterns.includes('*') ? 'all' : patterns.join(', ') || 'none';
  const role = roleOfRules(rules) ?? `own rules: ${rules.filter((rule) => !isKeyRule(rule)).join(' ')}`;

  return [role, keys].map((text) => h('span', { class: 'text value' }, shown(text)));
}

function Tokens(): JSX.Element {
  const tokens = useJson<readonly TokenReport[]>('tokens', refreshMs);

  const revoke = (name: string) => {
    const question = {
      title: `Revoke token ${name}`,
      verb: 'Revoke',
      text: 'Its open connections end, and jobs that use it fail.',
      command: `selfman token revoke ${name}`,
    };

    return action('Revoke', question, async () => {
      const response = await request(`tokens/${encodeURIComponent(name)}`, { method: 'DELETE' });
      return (await response.text()).trim();
    });
  };

  const rowOf = ({ name, apps, createdMs, expiresMs }: TokenReport) => [
    name,
    apps.join(', '),
    moment(createdMs),
    expiresMs <= Date.now() ? toned('warn', `expired ${moment(expiresMs)}`) : moment(expiresMs),
    revoke(name),
  ];
  const titles = ['Token', 'Applications', 'Created', 'Expires', 'Action'];

  return card(
    'Tokens',
    undefined,
    whenLoaded(tokens, (all) => table('Tokens', titles, all, rowOf, 'There are none. selfman token create makes one.')),
  );
}

/** Random bytes in base64url. */
function newPassword(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(passwordBytes));
  return btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_');
}

function Invitations(): JSX.Element {
  const [line, setLine] = useState('');
  const question = {
    title: 'Invite a machine',
    verb: 'Invite',
    text: 'The machine that uses the invitation gets access to all data.',
    command: 'selfman invite',
  };
  const invite = async (): Promise<string> => {
    setLine(`selfman join ${(await (await request('invitations', { method: 'POST' })).text()).trim()}`);
    return 'The invitation is ready.';
  };
  return card(
    'Invitations',
    action('Invite', question, invite),
    note('An invitation adds one machine to the system, and works for a day.'),
    line !== '' && block('Command for the new machine', line),
  );
}

function AuditTrail(): JSX.Element {
  const trail = useJson<readonly AuditReport[]>('audit?limit=100', refreshMs);
  const rowOf = (entry: AuditReport) => [
    moment(entry.atMs),
    h('span', { class: 'text' }, auditSentenceOf(entry), entry.times > 1 && ` (${entry.times} times)`),
    entry.problem === undefined ? '' : toned('warn', auditProblemText(entry.problem)),
    entry.host,
    entry.peer,
  ];
  return card(
    'Audit trail',
    undefined,
    whenLoaded(trail, (all) => table('Audit trail', ['Time', 'Event', 'Problem', 'From', 'Peer'], all, rowOf)),
  );
}
