import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { Random } from '../../../../foundation/base/index.ts';
import { withoutAccounts } from './dumpAccounts.ts';

const database = (name) => `-- Current Database: \`${name}\`\nINSERT INTO t VALUES ('${'grün '.repeat(30)}');\n\n`;
const lookalike = "INSERT INTO t VALUES ('create or replace USER a');\n";

function inPieces(dump, random) {
  const pieces = [];
  for (let rest = Buffer.from(dump); rest.length > 0; rest = rest.subarray(pieces.at(-1).length))
    pieces.push(rest.subarray(0, 1 + random.below(60)));

  return Readable.from(pieces);
}

test.each([
  ['MySQL', [database('a'), `${database('mysql')}FLUSH PRIVILEGES;\n`, `${database('mysql2')}-- end`]],
  ['MariaDB', [database('a') + lookalike, 'create or replace USER `a`@`%`;\nGRANT USAGE ON *.* TO `a`@`%`;\n', '']],
  ['MariaDB with roles', [database('a'), "create role if not exists 'clerk';\nGRANT", '']],
])('a dump of %s loses its accounts and nothing else, wherever it is cut', async (_name, [before, accounts, after]) => {
  for (let seed = 1; seed <= 20; seed++) {
    const pieces = inPieces(before + accounts + after, new Random(seed));

    expect(await text(withoutAccounts(pieces)), `seed ${seed}`).toBe(before + after);
  }
});
