import { join } from 'node:path';
import { bundledProgram } from '../../fixtures/testBed/bundledProgram.ts';

export interface Release {
  readonly version: 1 | 2;
  readonly instances: number;
}

export const counterNames: readonly string[] = Array.from({ length: 48 }, (_, i) => `counter-${i}`);

/** Returns the files of the application in `app`, by name. */
export async function counterFiles({ version, instances }: Release): Promise<Record<string, string>> {
  const services = {
    web: { command: `node server.mjs ${version}`, instances, depends_on: ['data'] },
    data: { store: 'redis' },
  };

  return {
    'selfman.yaml': JSON.stringify({ services }),
    'server.mjs': await bundledProgram(join(import.meta.dirname, 'app/server.ts')),
  };
}

/** The client of a deployed application with counters. */
export class CounterApp {
  readonly name: string;
  readonly #post: (path: string, body: string) => Promise<string>;

  constructor(name: string, post: (path: string, body: string) => Promise<string>) {
    this.name = name;
    this.#post = post;
  }

  async request<T>(path: '/add' | '/ids' | '/keys' | '/publish', ...args: unknown[]): Promise<T> {
    return JSON.parse(await this.#post(path, JSON.stringify(args)));
  }
}
