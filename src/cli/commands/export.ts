import { amountIn } from '../../management/backup/index.ts';
import { jsonLineOf, type Row, rowsIn } from '../../management/backup/lines/index.ts';
import { drain, openSource } from '../../management/backup/writer/index.ts';
import { encodeCommands } from '../../redis/resp/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { save } from '../transfer/output.ts';
import { commandsOfRow } from '../transfer/redisWriter.ts';

interface ExportFlags extends PeerFlags {
  /** Write Redis commands instead of JSON. */
  readonly commands?: boolean;
}

/** Writes all keys and values for other programs: as lines of JSON, or as commands in the Redis protocol. */
export function exportLines(path: string, flags: ExportFlags): Promise<void> {
  const spell = flags.commands === true ? commandSpeller() : spellLine;
  return save(path, flags, 'Exported', async (entry, sink, progress) => {
    const source = await openSource(entry);
    let before: Promise<void> = Promise.resolve();
    await drain(source, (piece) => {
      const rows = rowsIn(piece);
      if (rows.length === 0) return before;
      const { keys, bytes } = amountIn(piece);
      progress.add(keys, bytes);
      before = before.then(() => sink.write(Buffer.concat(rows.map(spell))));
      return before;
    });
    return { source };
  });
}

function spellLine(row: Row): Buffer {
  return Buffer.from(`${jsonLineOf(row)}\n`);
}

/** Returns a function for the rows in the order of the file. It selects the database where that changes. */
function commandSpeller(): (row: Row) => Buffer {
  let selected = 0;
  return (row) => {
    const { database = 0 } = row;
    const selection = database === selected ? [] : [['SELECT', String(database)]];
    selected = database;
    return Buffer.from(encodeCommands([...selection, ...commandsOfRow(row)]));
  };
}
