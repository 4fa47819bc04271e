import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';

/** The texts in the reply to a line. */
function texts(line: string): string[] {
  const client = new TestGateway().connect();
  client.send(`${line}\r\n`);
  return client
    .replies()
    .split('\r\n')
    .filter((part) => part !== '' && !/^[*$:]/.test(part));
}

test.each([
  ['SET a b', ['a']],
  ['MSET a 1 b 2', ['a', 'b']],
  ['MGET a b c', ['a', 'b', 'c']],
  ['BLPOP a b 0', ['a', 'b']],
  ['LMPOP 2 a b LEFT', ['a', 'b']],
  ['BZMPOP 0 1 a MIN', ['a']],
  ['ZUNION 2 a b WITHSCORES', ['a', 'b']],
  ['ZUNIONSTORE to 2 a b WEIGHTS 1 2', ['to', 'a', 'b']],
  ['EVAL script 2 a b c', ['a', 'b']],
  ['EVALSHA hash 0 a', []],
  ['PING', ['-ERR The command has no key arguments']],
  ['FOO a', ['-ERR Invalid command specified']],
  ['SET a', ['-ERR Invalid number of arguments specified for command']],
  ['SINTERCARD 9 a b', ['-ERR Invalid arguments specified for command']],
])('COMMAND GETKEYS %s', (command, keys) => {
  expect(texts(`COMMAND GETKEYS ${command}`)).toEqual(keys);
});

test('COMMAND LIST returns the names that match a filter', () => {
  expect(texts('COMMAND LIST')).toContain('get');
  expect(texts('COMMAND LIST FILTERBY PATTERN yy*')).toEqual([]);
  expect(texts('COMMAND LIST FILTERBY PATTERN HG?T')).toEqual(['hget']);
  expect(texts('COMMAND LIST FILTERBY ACLCAT read')).not.toContain('set');
  expect(texts('COMMAND LIST FILTERBY MODULE any')).toEqual([]);
  for (const odd of ['FILTERBY ODD x', 'ODD']) expect(texts(`COMMAND LIST ${odd}`)).toEqual(['-ERR syntax error']);
});

test('COMMAND DOCS without names is an error, so that redis-cli shows its built-in help', () => {
  expect(texts('COMMAND DOCS')).toEqual(['-ERR name at least one command: COMMAND DOCS name [name ...]']);
  expect(texts('COMMAND DOCS hget nope')).toContain('Returns the value of a field of a hash.');
});
