const dockerHub = 'docker.io';

export interface ImageReference {
  /** With its port. */
  readonly registry: string;
  /** The registry and the repository. */
  readonly name: string;
  /** `@DIGEST` or `:TAG`. */
  readonly version: string;
}

/** Completes a reference as Docker does: `postgres` is `docker.io/library/postgres:latest`. A digest overrides the tag. */
export function parseReference(text: string): ImageReference {
  const [, path = '', tag = ':latest', digest] = /^(.*?)(:[^:/@]+)?(@.+)?$/s.exec(text)!;
  const [first = '', ...rest] = path.split('/');
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');

  const registry = hasRegistry && first !== 'index.docker.io' ? first : dockerHub;
  const repository = hasRegistry ? rest : [first, ...rest];
  const library = registry === dockerHub && repository.length === 1 ? ['library'] : [];

  return { registry, name: [registry, ...library, ...repository].join('/'), version: digest ?? tag };
}

/** As with Docker, a registry on this machine needs no TLS. */
export function isOnLoopback({ registry }: ImageReference): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/.test(registry);
}

/** Returns `USER:PASSWORD` for a registry, from lines of the form `USER:PASSWORD@REGISTRY`. */
export function loginFor({ registry }: ImageReference, logins: string): string | undefined {
  const suffix = `@${registry}`;
  const lines = logins.split('\n').map((line) => line.trim());

  return lines.find((line) => line.endsWith(suffix))?.slice(0, -suffix.length);
}
