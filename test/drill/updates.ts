/** Updates of the image of the container, while clients write to its volume. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';
import { commandMsMax } from './limits.ts';

const compose = `services:
  web:
    image: box
    ports: ['80']
    command: [sh, -c, 'test -z "$$DEFECT" || exit 1; trap exit TERM; httpd -f -h /www & wait']
    volumes: [data:/data, ./names:/www/cgi-bin/names:ro]
volumes: { data: }`;

/** The container of the drill, from an image in a registry. */
export class UpdatedBox {
  readonly #registry: Registry;
  #images = 0;

  constructor(bed: TestBed) {
    this.#registry = new Registry(bed);
  }

  async deploy(machine: Machine): Promise<void> {
    await this.#registry.start();
    await this.#publish({});

    const names = readFileSync(join(import.meta.dirname, 'box/names'), 'utf8');
    await deployFiles(machine, 'box', { 'compose.yaml': compose, names });
  }

  async update(machine: Machine): Promise<void> {
    await this.#publish({});

    const output = await machine.selfman('updates apply box', commandMsMax);
    if (!output.includes('box was updated')) throw new Error(output);
  }

  async refuseUpdate(machine: Machine): Promise<void> {
    await this.#publish({ DEFECT: 'yes' });

    const outcome = await machine.selfman('updates apply box', commandMsMax).catch(({ message }: Error) => message);
    if (!outcome.includes('The rehearsal has not passed')) throw new Error(outcome);
  }

  async #publish(variables: Readonly<Record<string, string>>): Promise<void> {
    await this.#registry.pushWith(await testImage('busybox'), 'box', { ...variables, NUMBER: String(++this.#images) });
  }
}
