import { expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';
import { requestOf } from '../../../../test/fixtures/store/requestOf.ts';

function ask(...words: string[]): string {
  const client = new TestGateway().connect();
  client.send(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
  return client.replies();
}

const long = 'GET'.padEnd(1e6, 'x');

test('a word is returned in lower case, and is empty if it is longer than any command', () => {
  const request = requestOf('GetEx', 'A'.repeat(64), 'A'.repeat(65));
  expect([0, 1, 2].map((index) => request.word(index))).toEqual(['getex', 'a'.repeat(64), '']);
});

test('a value in the place of a command or an option gives an error that quotes its beginning', () => {
  const begun = long.slice(0, 128);
  expect(ask(long, 'k')).toBe(`-ERR unknown command '${begun}', with args beginning with: 'k' \r\n`);
  expect(ask('CONFIG', long)).toBe(`-ERR unknown subcommand '${begun}'. Try CONFIG HELP.\r\n`);
  expect(ask('SET', 'k', 'v', long)).toBe('-ERR syntax error\r\n');
  expect(ask('BLPOP', 'k', '0'.repeat(1e6))).toBe('-ERR timeout is not a float or out of range\r\n');
});
