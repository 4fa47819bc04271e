import { randomBytes, randomInt } from 'node:crypto';
import {
  type AppPlan,
  entryOf,
  generatedNamesIn,
  generatedSecretsOf,
  newApp,
  shapeOfVariable,
  type ValueShape,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { foreignSecret, type SecretSeal } from '../core/secretSeal.ts';
import type { AppStore } from '../runtime/index.ts';

const letters = 'abcdefghijklmnopqrstuvwxyz';
const digits = '0123456789';
const alphanumeric = [letters, letters.toUpperCase(), digits];

/** A value has a character of each group. The symbols need no quotes in a URL or a shell. */
const alphabets = { name: [letters], hex: [`${digits}abcdef`], alphanumeric, symbols: [...alphanumeric, '_.'] };

/** The secrets that the system makes up for an application. */
export class GeneratedSecrets {
  readonly #store: AppStore;
  readonly #seal: SecretSeal;

  constructor(store: AppStore, seal: SecretSeal) {
    this.#store = store;
    this.#seal = seal;
  }

  /** Gives a value to those of a plan that have none. Returns their names. */
  async fill(name: string, plan: AppPlan): Promise<Result<readonly string[], string>> {
    let added = generatedNamesIn(plan);
    if (added.length === 0) return success([]);

    const done = await this.#store.change(name, (app = newApp(name)) => {
      added = generatedNamesIn(plan).filter((one) => entryOf(app.secrets, one) === undefined);
      const sealed = added.map((one) => [one, this.#seal.seal(randomValue(shapeOfVariable(one)!))]);

      return { ...app, secrets: { ...app.secrets, ...Object.fromEntries(sealed) } };
    });

    return done.ok ? success(added) : done;
  }

  /** Returns their values by their names. */
  async reveal(name: string): Promise<Result<Record<string, string>, string>> {
    const apps = await this.#store.apps();
    const app = apps?.find((one) => one.name === name);
    if (app === undefined) return failure(apps ? `there is no application ${name}` : unreachable);

    const sealed = Object.entries(generatedSecretsOf(app));
    if (sealed.some(([, value]) => value !== '' && !this.#seal.canOpen(value))) return failure(foreignSecret);

    return success(Object.fromEntries(sealed.map(([secret, value]) => [secret, value && this.#seal.open(value)])));
  }
}

export function randomValue({ kind, length }: ValueShape): string {
  if (kind === 'bytes') return randomBytes(length).toString('base64');

  const groups = alphabets[kind];
  const alphabet = groups.join('');
  for (;;) {
    const characters = Array.from({ length }, () => alphabet[randomInt(alphabet.length)]!);
    if (groups.every((group) => characters.some((one) => group.includes(one)))) return characters.join('');
  }
}
