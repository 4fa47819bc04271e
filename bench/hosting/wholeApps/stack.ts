import type { TestImage } from '../../../test/fixtures/containers/testImages.ts';
import type { Machine } from '../../../test/fixtures/testBed/machine.ts';

/** The keys of a Compose file that the baseline understands too. Each volume is a path. */
export interface Service {
  readonly image: keyof typeof images;
  readonly environment?: Readonly<Record<string, string>>;
  readonly entrypoint?: readonly string[];
  readonly volumes?: readonly string[];
  readonly ports?: readonly ['80'];
  readonly depends_on?: readonly string[];
}

/** A service comes after those on which it depends. */
export type Services = Readonly<Record<string, Service>>;

export const images = {
  wordpress: 'wordpress',
  mariadb: 'mariadb',
  mediawiki: 'mediawiki',
  'postgres:15': 'postgres',
  traffic: 'traffic',
} as const satisfies Record<string, TestImage>;

/** A way to run applications, each of which is `APP.localhost` at port 80 of every machine. */
export interface Stack {
  readonly machines: readonly Machine[];
  deploy(app: string, services: Services): Promise<void>;
  /** Runs a line in the container of a service, and returns its output. */
  exec(app: string, service: string, line: string): Promise<string>;
}
