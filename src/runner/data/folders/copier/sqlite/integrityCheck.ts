import { isUtf8 } from 'node:buffer';
import { createRequire } from 'node:module';
import { type FileTree, textOf } from '../fileTree.ts';
import { isDatabase } from './sqliteFormat.ts';

/** The package that stands in for `node:sqlite` before Node 22.13. */
export const sqlitePackage = '@photostructure/sqlite';

interface Connection {
  function(name: string, call: (text: string) => number): void;
  exec(statement: string): void;
  close(): void;
}
type Driver = new (path: string) => Connection;

/**
 * Runs `integrity_check` on each database in restored files, which no application uses yet. Throws for a damaged one.
 * SQLite applies logs and journals meanwhile.
 */
export function checkDatabases(tree: FileTree): void {
  for (const [path, entry] of tree.walk()) {
    const full = tree.pathOf(path);
    if (entry.type !== 'file' || !isUtf8(full) || !isDatabase(tree, path)) continue;

    const damage = damageOf(loadDriver(), String(full));
    if (damage !== undefined) throw new Error(`the SQLite database ${textOf(path)} is damaged: ${damage}`);
  }
}

function damageOf(driver: Driver, path: string): string | undefined {
  let connection: Connection | undefined;

  try {
    connection = new driver(path);

    // With the optional package, a prepared statement would keep the connection open.
    const results: string[] = [];
    connection.function('report', (text) => results.push(text));
    connection.exec('select report(integrity_check) from pragma_integrity_check');

    return results[0] === 'ok' ? undefined : results[0]?.replaceAll('\n', ' ');
  } catch (error) {
    // Other errors are no damage: a database may need a collation or a function of its application.
    const { message } = error as Error;
    return message.includes('disk image is malformed') ? message : undefined;
  } finally {
    connection?.close();
  }
}

function loadDriver(): Driver {
  for (const name of ['node:sqlite', sqlitePackage]) {
    try {
      return createRequire(import.meta.url)(name).DatabaseSync;
    } catch {
      // This version of Node lacks the module, or the optional package is missing.
    }
  }

  throw new Error(`SQLite databases cannot be checked. Install Node 22.13 or later, or the package ${sqlitePackage}`);
}
