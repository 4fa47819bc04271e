import { isUtf8 } from 'node:buffer';
import { DatabaseSync } from 'node:sqlite';
import { type FileTree, textOf } from '../fileTree.ts';
import { hasSqliteHeader, isDatabase } from './sqliteFormat.ts';

const databaseName = /\.(db3?|sqlite3?)$/i;
/** These errors are no damage: the database needs code of its application. */
const missingCode = /no such (collation|function|module|tokenizer)|unknown (function|tokenizer)|no query solution/;
/** Nor are these: SQLite cannot work on a file with a very long name, or without the permission to write. */
const unusablePlace = /unable to open database|readonly database/;

/**
 * Runs `integrity_check` on each database in restored files, which no application uses yet. Throws for a damaged one.
 * SQLite applies logs and journals meanwhile.
 */
export function checkDatabases(tree: FileTree): void {
  for (const [path, entry] of tree.walk()) {
    const full = tree.pathOf(path);
    if (entry.type !== 'file' || !isUtf8(full) || !mustCheck(tree, path)) continue;

    const damage = damageOf(String(full));
    if (damage !== undefined) throw new Error(`the SQLite database ${textOf(path)} is damaged: ${damage}`);
  }
}

/** An encrypted database has no header. A cut file without the name of a database is taken for an unfinished upload. */
function mustCheck(tree: FileTree, path: string): boolean {
  return tree.read(path, hasSqliteHeader) === true && (databaseName.test(path) || isDatabase(tree, path));
}

function damageOf(path: string): string | undefined {
  try {
    using connection = new DatabaseSync(path);
    const results = select(connection, 'integrity_check', 'pragma_integrity_check');
    if (results === undefined) readTables(connection);

    return results?.find((result) => result !== 'ok')?.replaceAll('\n', ' ');
  } catch (error) {
    const { message } = error as Error;
    return unusablePlace.test(message) ? undefined : message;
  }
}

/** Throws if a page of a table is damaged. */
function readTables(connection: DatabaseSync): void {
  const tables = select(connection, 'name', "sqlite_schema where type = 'table' and rootpage > 0") ?? [];
  for (const name of tables) select(connection, 'sum(1)', `"${name.replaceAll('"', '""')}" not indexed`);
}

/** Returns one column, or undefined if the query needs code of the application. */
function select(connection: DatabaseSync, column: string, source: string): readonly string[] | undefined {
  try {
    const rows = connection.prepare(`select ${column} as value from ${source}`).all();
    return rows.map(({ value }) => String(value));
  } catch (error) {
    if (missingCode.test((error as Error).message)) return undefined;
    throw error;
  }
}
