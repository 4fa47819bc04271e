import type { Template } from './container.ts';
import type { DatabaseOwner } from './postgresOptions.ts';

/** The login that the containers of an application use for a store, as they would for its image. */
export interface StoreLogin {
  /** Empty: it needs none. */
  readonly password: Template;
  /** Only for PostgreSQL. */
  readonly owner?: DatabaseOwner | undefined;
}

/** A managed store that could take the place of a container. The peer that gets the deployment decides. */
export interface Replacement extends StoreLogin {
  readonly engine: 'postgres' | 'redis';
  /** The major version of PostgreSQL; missing: any. */
  readonly version?: number | undefined;
}
