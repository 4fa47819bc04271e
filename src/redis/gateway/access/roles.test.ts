import { expect, test } from 'vitest';
import { commandTable } from '../commands/commandTable.ts';
import { categoriesOf } from './commandCategories.ts';
import { Rights } from './rights.ts';
import { newUser, roles, rulesOfRole } from './user.ts';

/** The subcommands that rules name one by one. */
const parts: Readonly<Record<string, string>> = {
  acl: 'cat deluser dryrun genpass getuser list save setuser users whoami',
  client: 'getname getredir id info kill list no-evict no-touch reply setinfo setname tracking unblock',
  command: 'count docs getkeys info list',
  config: 'get resetstat rewrite set',
  function: 'delete dump flush list load restore stats',
  selfman: 'eventual order outcome range stale',
  xgroup: 'create createconsumer delconsumer destroy setid',
  xinfo: 'consumers groups stream',
};

const rights = roles.map((role) => [role, new Rights({ ...newUser(role), commands: rulesOfRole[role] })] as const);

/** Each command with the roles that may run it. */
function table(): string {
  const lines = [...commandTable.values()].flatMap((entry) =>
    (parts[entry.name]?.split(' ') ?? ['']).map((part) => {
      const may = rights
        .filter(([, one]) => one.mayRun(entry, part) || one.mayRunOnOwnClients(entry, part))
        .map(([role]) => role);
      return `${`${entry.name} ${part}`.trim().padEnd(20)}${may.join(' ')}`;
    }),
  );
  return `${lines.sort().join('\n')}\n`;
}

test('each role may run the commands of this table, which a new command must join', async () => {
  await expect(table()).toMatchFileSnapshot('roles.txt');
});

test('every command has a category by which rules can name it, but TIME, as in Redis', () => {
  const speeds = new Set(['fast', 'slow']);
  const nameless = [...commandTable.values()].filter((entry) =>
    categoriesOf(entry, parts[entry.name]?.split(' ')[0]).every((one) => speeds.has(one)),
  );
  expect(nameless.map(({ name }) => name)).toEqual(['time', 'acl']);
});
