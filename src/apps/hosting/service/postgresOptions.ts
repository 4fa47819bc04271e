/** The names of a role and its database. */
export interface DatabaseOwner {
  readonly role: string;
  readonly database: string;
  /** Text sorts as in English, not by code points. */
  readonly sortsByLanguage?: true | undefined;
}

/** The options of a database in its application file. */
export interface PostgresOptions {
  /** The major version of a new database. */
  readonly version?: number | undefined;
  /** Set if its programs come from an image, and not from the machine. Such as `amd64`. */
  readonly imageArchitecture?: string | undefined;
  /** The names in a new database that replaces an image. */
  readonly owner?: DatabaseOwner | undefined;
  readonly extensions?: readonly string[] | undefined;
  readonly settings?: Readonly<Record<string, string>> | undefined;
}

/** The extensions that only a superuser can create, and that give no access to files, programs or the network. */
export const privilegedExtensions: readonly string[] = [
  'amcheck',
  'bloom',
  'earthdistance',
  'pg_stat_statements',
  'vector',
];

/** Those, and the common trusted ones. All can move to another schema. */
export const allowedExtensions: readonly string[] = [
  ...privilegedExtensions,
  ...['btree_gin', 'btree_gist', 'citext', 'cube', 'fuzzystrmatch', 'hstore', 'intarray', 'isn', 'ltree'],
  ...['pg_trgm', 'pgcrypto', 'tablefunc', 'unaccent', 'uuid-ossp'],
];

/** The privileged extensions on a machine, by major version. Earlier versions of Selfman do not report them. */
export type InstalledExtensions = Readonly<Record<number, readonly string[]>>;

/** Returns the privileged extensions among `wanted` that a machine lacks for a version. */
export function missingExtensions(
  host: { readonly extensions?: InstalledExtensions },
  major: number,
  wanted: readonly string[] = [],
): readonly string[] {
  return wanted.filter((name) => privilegedExtensions.includes(name) && !host.extensions?.[major]?.includes(name));
}
