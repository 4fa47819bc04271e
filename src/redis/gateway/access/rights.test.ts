import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { keyAfter, orThrow } from '../../../foundation/base/index.ts';
import { commandTable } from '../commands/commandTable.ts';
import { Rights } from './rights.ts';
import { newUser, rulesOfRole } from './user.ts';
import { withRules } from './userRules.ts';

const context = { table: commandTable, hash: (text: string) => createHash('sha256').update(text).digest('hex') };

function rights(...rules: string[]): Rights {
  return new Rights(orThrow(withRules(newUser('app'), rules, context)));
}

const mayRun = (of: Rights, command: string): boolean => {
  const [name = '', part = ''] = command.split('|');
  return of.mayRun(commandTable.get(name)!, part);
};

test('a new user may do nothing, and the last rule about a command decides', () => {
  expect(mayRun(rights(), 'get')).toBe(false);
  const app = rights('on', '+@read', '+@write', '-del', '+config|get');
  const commands = ['get', 'set', 'del', 'config|get', 'config|set', 'flushall'];
  expect(commands.filter((one) => mayRun(app, one))).toEqual(['get', 'set', 'config|get', 'flushall']);
  expect(mayRun(rights('+@all', '-@dangerous'), 'keys')).toBe(false);
});

test('roles may do more from one to the next, and every user may read the statistics of a peer', () => {
  const commands = ['info', 'get', 'multi', 'set', 'blpop', 'keys', 'flushall', 'config|set'];
  const allowed = Object.values(rulesOfRole).map((rules) => commands.filter((one) => mayRun(rights(...rules), one)));
  expect(allowed).toEqual([
    ['info', 'get', 'multi'],
    ['info', 'get', 'multi', 'set', 'blpop'],
    ['info', 'get', 'multi', 'set', 'blpop', 'keys', 'flushall'],
    commands,
  ]);
});

test('keys need a pattern, and a range needs one that covers all of it', () => {
  const app = rights('~app:*', '~log:?', '~one');
  const key = (name: string) => ({ from: name, to: keyAfter(name) });
  expect(app.mayUse([key('app:1'), key('log:7'), key('one')])).toBe(true);
  expect(['app', 'log:10', 'two'].map((name) => app.mayUse([key(name)]))).toEqual([false, false, false]);
  const ranges = [
    ['app:', 'app;'],
    ['app:1', 'app:2'],
    ['app:', undefined],
    ['log:1', 'log:2'],
    ['', 'app:'],
  ] as const;
  expect(ranges.map(([from, to]) => app.mayUse([{ from, to }]))).toEqual([true, true, false, false, false]);
  expect(rights('allkeys').mayUse([{ from: '', to: undefined }])).toBe(true);
});

test('rules that Redis refuses are refused in its words, and change nothing', () => {
  expect(withRules(newUser('app'), ['on', '+foo'], context)).toMatchObject({
    error: "ERR Error in ACL SETUSER modifier '+foo': Unknown command or category name in ACL",
  });
  expect(withRules(newUser('app'), ['foo'], context)).toMatchObject({
    error: "ERR Error in ACL SETUSER modifier 'foo': Syntax error",
  });
  const app = orThrow(withRules(newUser('app'), ['>one', '>two', '<one'], context));
  expect(app.passwords).toEqual([context.hash('two')]);
});
