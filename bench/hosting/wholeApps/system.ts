import { shellWord } from '../../../src/foundation/base/index.ts';
import { builtCommit } from '../../../test/fixtures/builtCommit.ts';
import { root } from '../../../test/fixtures/checkout.ts';
import { deployFiles } from '../../../test/fixtures/containers/projects.ts';
import { Registry } from '../../../test/fixtures/containers/registry.ts';
import { testImage } from '../../../test/fixtures/containers/testImages.ts';
import { commandMsMax } from '../../../test/fixtures/testBed/terminal.ts';
import { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { PlainHost } from './plainHost.ts';
import { images, type Services, type Stack } from './stack.ts';

export const versions = ['this version', '51815f45'] as const;
export type Version = (typeof versions)[number];

export function checkoutOf(version: Version): string {
  return version === 'this version' ? root : builtCommit(version);
}

/** Peers with TLS on a test bed, and a registry. */
export class System implements Stack {
  readonly bed: TestBed;
  readonly machines: Stack['machines'];
  readonly #registry: Registry;

  private constructor(machines: number) {
    this.bed = new TestBed({ machines });
    this.machines = this.bed.machines;
    this.#registry = new Registry(this.bed);
  }

  static async with<Result>(
    version: Version,
    peers: number,
    use: (system: System) => Promise<Result>,
  ): Promise<Result> {
    const checkout = checkoutOf(version);
    const system = new System(peers);

    try {
      await system.#registry.start();
      await system.bed.startSystem(checkout);
      return await use(system);
    } finally {
      await system.bed.remove();
    }
  }

  async deploy(app: string, services: Services): Promise<void> {
    for (const { image } of Object.values(services)) await this.#registry.push(await testImage(images[image]), image);

    await deployFiles(this.bed.first, app, { 'compose.yaml': JSON.stringify({ services }) });
    await this.bed.first.selfman('status --wait', commandMsMax);
  }

  exec(app: string, service: string, line: string): Promise<string> {
    return this.bed.first.selfman(`exec ${app}.${service} -- sh -c ${shellWord(line)} < /dev/null`);
  }
}

export async function withPlainHost<Result>(use: (host: PlainHost) => Promise<Result>): Promise<Result> {
  const host = new PlainHost();

  try {
    return await use(host);
  } finally {
    await host.remove();
  }
}
