import { createRequire } from 'node:module';
import { lockMsMax } from './limits.ts';

/** The package that stands in for `node:sqlite` before Node 22.13. */
export const sqlitePackage = '@photostructure/sqlite';

interface Connection {
  exec(statements: string): void;
  close(): void;
}
type Driver = new (path: string, options: { readonly readOnly: true }) => Connection;

let driver: Driver | null | undefined;

/**
 * Begins a read transaction on an SQLite database, and returns the function that ends it. Returns undefined if the
 * database is locked, needs recovery or is encrypted, or if there is no driver.
 */
export function lockForReading(path: string): (() => void) | undefined {
  driver ??= load('node:sqlite') ?? load(sqlitePackage) ?? null;
  let connection: Connection | undefined;
  try {
    connection = driver === null ? undefined : new driver(path, { readOnly: true });
    connection?.exec(`pragma busy_timeout = ${lockMsMax}; begin; select count(*) from sqlite_master`);
    return connection && (() => connection!.close());
  } catch {
    connection?.close();
    return undefined;
  }
}

function load(name: string): Driver | undefined {
  try {
    return createRequire(import.meta.url)(name).DatabaseSync;
  } catch {
    // This version of Node lacks the module, or the optional package is missing.
    return undefined;
  }
}
