import type { Container, PublicPort } from './container.ts';
import type { PostgresOptions } from './postgresOptions.ts';
import type { StoreLogin } from './replacement.ts';

/** The requests from outside of the application that a service gets. */
export interface HttpRoute {
  /** The beginning of their paths. */
  readonly path: string;
  /** Host names besides that of the application. */
  readonly domains: readonly string[];
}

/** The ways in which clients reach the instances of a service. */
export interface Access {
  readonly protocol: 'http' | 'tcp';
  readonly route: HttpRoute | undefined;
  readonly publicPorts: readonly PublicPort[];
}

/** The rule that chooses the number of instances within their range. */
export type Scaling =
  | { readonly kind: 'fixed' }
  | { readonly kind: 'latency'; readonly goalMs: number }
  | { readonly kind: 'backlog'; readonly keys: readonly string[]; readonly perInstance: number };

/** A service whose instances the manager places on peers. */
export type InstanceSpec = { readonly access: Access; readonly scaling: Scaling } & (
  | { readonly kind: 'process'; readonly command: string; readonly keptPaths: readonly string[] }
  | { readonly kind: 'container'; readonly container: Container; readonly hasFolder: boolean }
  | { readonly kind: 'static'; readonly root: string; readonly fallback: string | undefined }
);

/** A service that holds data for the others. It has a `login` if it has replaced a container. */
export type StoreSpec = { readonly login: StoreLogin | undefined } & (
  | { readonly kind: 'redis' }
  | { readonly kind: 'postgres'; readonly options: PostgresOptions }
);

/** The meaning of a stored service. Each kind has only its own fields. It is never stored or sent. */
export type ServiceSpec = InstanceSpec | StoreSpec;

export type ServiceKind = ServiceSpec['kind'];
