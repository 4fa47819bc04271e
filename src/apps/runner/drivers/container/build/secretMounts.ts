import { posix } from 'node:path';
import { attempt, shellWord } from '../../../../../foundation/base/index.ts';
import { entryOf, secretNameOfId, variablePattern } from '../../../../hosting/index.ts';
import { secretMountsMax } from './limits.ts';

export interface BuildSecrets {
  /** Its name stands in the advice for a missing secret. */
  readonly app: string;
  /** By the ids of mounts, or by the names of the application's secrets. */
  readonly values: Readonly<Record<string, string>>;
}

/** The secrets that the steps of a Dockerfile get. */
export interface MountedSecrets {
  /** The content of each file. Its position is its id for `buildah`. */
  readonly files: readonly string[];
  readonly values: readonly string[];
}

/** One `--mount=type=secret`, in the terms of `buildah`. */
export interface SecretUse {
  /** The options of the mount without its target; undefined if the step only gets a variable. */
  readonly file?: { readonly options: string; readonly target: string } | undefined;
  /** A mounted script that sets the variable of `env`. */
  readonly script?: { readonly options: string; readonly target: string } | undefined;
}

const knownOptions = ['type', 'id', 'source', 'target', 'env', 'required', 'mode', 'uid', 'gid', 'ro', 'rw'];
const numberPatterns = { mode: /^[0-7]{1,5}$/, uid: /^\d{1,5}$/, gid: /^\d{1,5}$/ };
/** No image has such a file, so `buildah` may delete it after the step. It skips mounts below `/dev`. */
const scriptPrefix = '/.selfman-secret-';

/** Finds the secrets of mounts as BuildKit does. `buildah` 1.28 lacks `env`, and several forms of the other options. */
export class SecretMounts implements MountedSecrets {
  readonly files: string[] = [];
  readonly values: string[] = [];
  readonly #given: BuildSecrets;

  constructor(given: BuildSecrets) {
    this.#given = given;
  }

  /** Returns no mounts for an optional secret without a value. Throws for a required one, and for invalid options. */
  use(options: ReadonlyMap<string, string | undefined>): SecretUse {
    checkOptions(options);

    const variable = options.get('env');
    const id = options.get('source') || options.get('id') || posix.basename(options.get('target') ?? '');
    if (id === '') throw new Error('the mount of a secret needs an id or a target');

    const value = this.#valueOf(id, options.has('required') && /^(1|t|true)$/i.test(options.get('required') ?? 'true'));
    if (value === undefined) return {};
    if (!this.values.includes(value)) this.values.push(value);

    const target = options.get('target') || (variable === undefined ? `/run/secrets/${posix.basename(id)}` : undefined);
    const access = Object.keys(numberPatterns).flatMap((name) =>
      options.has(name) ? `${name}=${options.get(name)}` : [],
    );

    return {
      file: target === undefined ? undefined : { options: [this.#optionsFor(value), ...access].join(), target },
      script: variable === undefined ? undefined : this.#scriptFor(variable, value),
    };
  }

  #valueOf(id: string, isRequired: boolean): string | undefined {
    const { app, values } = this.#given;
    const name = secretNameOfId(id);
    const value = entryOf(values, id) ?? entryOf(values, name);
    if (value !== undefined || !isRequired) return value;

    const advice = `Run: selfman secrets set ${app} ${name} < FILE. A Compose file must also list it under build.secrets`;
    throw new Error(`the required secret ${id} has no value. ${advice}`);
  }

  /** The user of the step must be able to read it. */
  #scriptFor(variable: string, value: string): SecretUse['script'] {
    const options = `${this.#optionsFor(`export ${variable}=${shellWord(value)}\n`)},mode=0444`;

    return { options, target: scriptPrefix + variable };
  }

  #optionsFor(content: string): string {
    if (!this.files.includes(content)) this.files.push(content);
    if (this.files.length > secretMountsMax) throw new Error(`a build has at most ${secretMountsMax} secrets`);

    return `type=secret,id=${this.files.indexOf(content)}`;
  }
}

/** Returns the command of a `RUN` that reads scripts first. One that is written as JSON then needs `/bin/sh`. */
export function afterScripts(command: string, scripts: readonly string[]): string {
  if (scripts.length === 0) return command;

  const reading = scripts.map((path) => `. ${path}; `).join('');
  const words: unknown = attempt(() => JSON.parse(command));

  return Array.isArray(words)
    ? JSON.stringify(['/bin/sh', '-c', `${reading}exec "$@"`, 'sh', ...words])
    : reading + command;
}

function checkOptions(options: ReadonlyMap<string, string | undefined>): void {
  const unknown = [...options.keys()].find((name) => !knownOptions.includes(name));
  if (unknown !== undefined) throw new Error(`the mount of a secret has no option ${unknown}`);

  const patterns = { ...numberPatterns, env: variablePattern, required: /^(|[01tf]|true|false)$/i };
  for (const [name, pattern] of Object.entries(patterns))
    if (options.has(name) && !pattern.test(options.get(name) ?? ''))
      throw new Error(`the mount of a secret has an invalid ${name}`);
}
