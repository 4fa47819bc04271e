import { createRequire } from 'node:module';

/** The package that stands in for `node:sqlite` before Node 22.13. */
export const sqlitePackage = '@photostructure/sqlite';

export interface Connection {
  function(name: string, call: (text: string) => number): void;
  exec(statement: string): void;
  close(): void;
}
export type Driver = new (path: string) => Connection;

export function loadDriver(): Driver {
  for (const name of ['node:sqlite', sqlitePackage]) {
    try {
      return createRequire(import.meta.url)(name).DatabaseSync;
    } catch {
      // This version of Node lacks the module, or the optional package is missing.
    }
  }

  throw new Error(`SQLite databases cannot be checked. Install Node 22.13 or later, or the package ${sqlitePackage}`);
}
