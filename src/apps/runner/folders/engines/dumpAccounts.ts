/** `data`: passed on. `system`: MySQL's own database, up to the next one. `accounts`: MariaDB's, which end its dump. */
type Section = 'data' | 'system' | 'accounts';

const lineFeed = 0x0a;
const databaseStart = '-- Current Database: ';
const systemStart = `${databaseStart}\`mysql\`\n`;
const accountStarts = ['create role if not exists ', 'create or replace USER '];
/** This much of a line decides its section. The rest can be very long. */
const headBytes = Math.max(...[systemStart, ...accountStarts].map(({ length }) => length));

/** Leaves the accounts out of a dump of `mysqlMethod`, so that the server keeps those of its entry point. */
export async function* withoutAccounts(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let section: Section = 'data';
  let isAtLineStart = true;
  let rest: Buffer = Buffer.alloc(0);

  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);

    while (rest.length > 0) {
      const lineEnd = rest.indexOf(lineFeed) + 1;
      if (isAtLineStart && lineEnd === 0 && rest.length < headBytes) break;

      const piece = rest.subarray(0, lineEnd || rest.length);
      if (isAtLineStart) section = sectionAfter(section, piece.toString('latin1', 0, headBytes));
      if (section === 'data') yield piece;

      isAtLineStart = lineEnd !== 0;
      rest = rest.subarray(piece.length);
    }
  }

  if (section === 'data') yield rest;
}

function sectionAfter(section: Section, head: string): Section {
  if (accountStarts.some((start) => head.startsWith(start))) return 'accounts';
  if (head.startsWith(systemStart)) return 'system';

  return head.startsWith(databaseStart) ? 'data' : section;
}
