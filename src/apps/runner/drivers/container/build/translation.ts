import { posix } from 'node:path';
import { shortDigest } from '../../../../hosting/index.ts';
import { digestOf } from '../images/imageStore.ts';
import { canPassAsVariable } from './buildArguments.ts';
import type { BuildahTraits } from './buildahVersion.ts';
import { withoutEmptySources } from './copySources.ts';
import { expandWord, quoteWord, type Variables } from './expansion.ts';
import { HereDocuments } from './hereDocuments.ts';
import { type Instruction, parseDockerfile, splitPair, wordsOf } from './instructions.ts';
import { MountLinks } from './mountLinks.ts';
import { PatternArguments } from './patternArguments.ts';
import { afterScripts, type BuildSecrets, type MountedSecrets, SecretMounts, type SecretUse } from './secretMounts.ts';
import { type Base, StageScope } from './stageScope.ts';

export interface TranslationHost {
  /** The build arguments of the deployment. */
  readonly given: Variables;
  /** From `platformArguments`. */
  readonly predefined: Variables;
  readonly secrets: BuildSecrets;
  readonly buildah: BuildahTraits;
  pull(reference: string, platform: string | undefined): Promise<Base>;
  /** Whether a pattern names any file of the context. */
  hasMatch(pattern: string): boolean;
  /** Returns a text that changes with the files at a path of the context. */
  hashOf(path: string): Promise<string>;
}

export interface Translated {
  readonly text: string;
  /** The files of here-documents, by their paths. */
  readonly files: ReadonlyMap<string, string>;
  readonly secrets: MountedSecrets;
}

interface Stage {
  readonly from: Instruction;
  readonly name: string | undefined;
  readonly steps: Instruction[];
}

/** The needs of the flags of one step. */
interface StepNeeds {
  /** The inputs of the step that `buildah` does not compare with its cache. */
  readonly inputs: string[];
  readonly links: MountLinks;
  /** The paths of the mounted scripts that give it secrets as variables. */
  readonly scripts: string[];
}

type MountOptions = Map<string, string | undefined>;

const scratch: Base = { name: 'scratch', environment: new Map(), folder: '/' };
/** `buildah` refuses these, and they do not change the files of an image. */
const droppedFlags = ['--link', '--network', '--start-interval'];
/** The builder replaces the variables in these steps, and not a shell. */
const expandedKeywords = ['ADD', 'COPY', 'ENV', 'EXPOSE', 'LABEL', 'STOPSIGNAL', 'USER', 'VOLUME', 'WORKDIR'];
const mountAliases = new Map(
  Object.entries({ src: 'source', dst: 'target', destination: 'target', readwrite: 'rw', readonly: 'ro' }),
);

/**
 * Returns a Dockerfile for `buildah` 1.28 that needs no registry. It has only the stages that the target needs, and ends
 * with the target.
 */
export async function translate(text: string, target: string | undefined, host: TranslationHost): Promise<Translated> {
  const { continuation, instructions } = parseDockerfile(text);
  const translation = new Translation(instructions, host);
  await translation.addTarget(target);

  return {
    text: [`# escape=${continuation}`, ...translation.lines, ''].join('\n'),
    files: translation.documents.files,
    secrets: translation.secrets,
  };
}

class Translation {
  readonly lines: string[] = [];
  readonly documents = new HereDocuments();
  readonly secrets: SecretMounts;
  readonly #host: TranslationHost;
  readonly #stages: Stage[] = [];
  readonly #global: StageScope;
  /** The value is undefined while the stage is being added. */
  readonly #added = new Map<Stage, Base | undefined>();

  constructor(instructions: readonly Instruction[], host: TranslationHost) {
    this.#host = host;
    this.secrets = new SecretMounts(host.secrets);
    this.#global = new StageScope('', { ...scratch, declared: host.predefined });

    for (const instruction of instructions) {
      const words = wordsOf(instruction.rest);
      const stage = this.#stages.at(-1);

      if (instruction.keyword === 'FROM')
        this.#stages.push({ from: instruction, name: words[2]?.toLowerCase(), steps: [] });
      else if (stage !== undefined) stage.steps.push(instruction);
      else if (instruction.keyword !== 'ARG') throw errorAt(instruction, 'only ARG can stand before the first FROM');
      else for (const word of words) this.#global.declare(word, host.given, host.predefined);
    }
  }

  async addTarget(target: string | undefined): Promise<void> {
    const stage = target ? stageCalled(target, this.#stages) : this.#stages.at(-1);
    if (stage === undefined) throw new Error(`the Dockerfile has no ${target ? `stage ${target}` : 'FROM'}`);

    await this.#add(stage);
  }

  /** Adds a stage after those that it uses. */
  async #add(stage: Stage): Promise<Base> {
    const known = this.#added.get(stage);
    if (known !== undefined) return known;
    if (this.#added.has(stage)) throw errorAt(stage.from, 'the stage depends on itself');
    this.#added.set(stage, undefined);

    const base = await this.#baseOf(stage);
    const scope = new StageScope(`${stage.name ?? 'stage'}-${this.#stages.indexOf(stage)}`, base);
    const inherited = [...scope.declared.keys()].map((name) => this.#argumentLine(name, scope));
    const lines = [`FROM ${base.name} AS ${scope.name}`, ...inherited];

    // `buildah` discards later writes to a volume.
    const steps = stage.steps.toSorted((a, b) => Number(a.keyword === 'VOLUME') - Number(b.keyword === 'VOLUME'));
    for (const step of steps) lines.push(...(await this.#linesOf(step, scope)));

    this.lines.push(...lines);
    this.#added.set(stage, scope);
    return scope;
  }

  async #baseOf(stage: Stage): Promise<Base> {
    const { from } = stage;
    const { variables } = this.#global;
    const reference = expandWord(wordsOf(from.rest)[0] ?? '', variables);
    if (reference === scratch.name) return scratch;

    const earlier = stageCalled(reference, this.#stages.slice(0, this.#stages.indexOf(stage)));
    const platform = expandWord(new Map(from.flags.map(splitPair)).get('--platform') ?? '', variables);
    return earlier === undefined ? this.#pull(from, reference, platform || undefined) : this.#add(earlier);
  }

  #sourceOf(step: Instruction, name: string): Promise<Base> {
    const stage = /^\d+$/.test(name) ? this.#stages[Number(name)] : stageCalled(name, this.#stages);
    return stage === undefined ? this.#pull(step, name, undefined) : this.#add(stage);
  }

  /** Version 1.28 mounts a stage without its last step if that was cached. So a harmless one follows in a further stage. */
  #mountable(source: Base): string {
    if (!(source instanceof StageScope)) return source.name;

    const name = `${source.name}-mounted-${this.lines.length}`;
    this.lines.push(`FROM ${source.name} AS ${name}`, 'LABEL mounted=true');
    return name;
  }

  #pull(step: Instruction, reference: string, platform: string | undefined): Promise<Base> {
    return this.#host.pull(reference, platform).catch(({ message }: Error) => {
      throw errorAt(step, message);
    });
  }

  async #linesOf(step: Instruction, scope: StageScope): Promise<readonly string[]> {
    if (step.keyword === 'ARG') {
      const names = wordsOf(step.rest).map((word) => scope.declare(word, this.#host.given, this.#global.variables));
      return names.map((name) => this.#argumentLine(name, scope));
    }

    const patterns = new PatternArguments(scope.variables);
    scope.follow(step);

    const flags: string[] = [];
    const needs: StepNeeds = { inputs: [], links: new MountLinks(), scripts: [] };
    for (const flag of step.flags) flags.push(...(await this.#flagsFor(flag, step, scope, needs)));

    const lines = this.documents
      .rewrite({ ...step, flags }, scope.variables)
      .flatMap((one) => withoutEmptySources(one, scope.variables, this.#host.hasMatch))
      .map((one) => (expandedKeywords.includes(one.keyword) ? { ...one, rest: patterns.rewrite(one.rest) } : one))
      .map((one) => [one.keyword, ...one.flags, afterScripts(one.rest, needs.scripts)].join(' '));

    return needs.links.around([...cacheKeyLines(needs.inputs), ...patterns.lines, ...lines], scope.user);
  }

  /** `buildah` prints the line, so given values stay out of it where they can. */
  #argumentLine(name: string, { declared }: StageScope): string {
    const value = declared.get(name);
    if (value === undefined || (this.#host.given.has(name) && canPassAsVariable(name))) return `ARG ${name}`;
    if (value.includes('\n')) throw new Error(`the build argument ${name} cannot have several lines`);

    return `ARG ${name}=${quoteWord(value)}`;
  }

  async #flagsFor(flag: string, step: Instruction, scope: StageScope, needs: StepNeeds): Promise<readonly string[]> {
    const [name, word = ''] = splitPair(flag);
    const value = expandWord(word, new Map([...this.#global.variables, ...scope.variables]));

    if (droppedFlags.includes(name)) return [];
    if (name === '--from') return [`--from=${(await this.#sourceOf(step, value)).name}`];
    if (name === '--mount') {
      const options = mountOptionsIn(value);
      const isSecret = options.get('type') === 'secret';
      const mounts = isSecret
        ? this.#secretMountsFor(options, step, scope, needs)
        : [await this.#mountFor(options, step, scope, needs)];

      return mounts.map((mount) => `--mount=${mount}`);
    }

    if (name !== '--chown' && name !== '--chmod') return [flag];

    needs.inputs.push(name, value);
    return [`${name}=${value}`];
  }

  /** As with Docker, a cached step stays valid when the value changes. It runs again when a secret gets its first one. */
  #secretMountsFor(
    options: MountOptions,
    step: Instruction,
    { folder }: StageScope,
    needs: StepNeeds,
  ): readonly string[] {
    const { file, script } = this.#useSecret(options, step);
    const mounts: string[] = [];

    if (file !== undefined) mounts.push(`${file.options},target=${this.#targetFor(file.target, folder, needs.links)}`);

    if (script !== undefined) {
      mounts.push(`${script.options},target=${script.target}`);
      needs.scripts.push(script.target);
    }

    if (mounts.length > 0) needs.inputs.push(JSON.stringify([...options]));
    return mounts;
  }

  #useSecret(options: MountOptions, step: Instruction): SecretUse {
    try {
      return this.secrets.use(options);
    } catch (error) {
      throw errorAt(step, (error as Error).message);
    }
  }

  #targetFor(target: string, folder: string, links: MountLinks): string {
    const path = posix.resolve('/', folder, target);

    return this.#host.buildah.deletesTargets ? links.add(path) : path;
  }

  async #mountFor(
    options: MountOptions,
    step: Instruction,
    { folder }: StageScope,
    { inputs, links }: StepNeeds,
  ): Promise<string> {
    // The steps of an application never run at the same time.
    options.delete('sharing');

    const target = options.get('target');
    if (target) options.set('target', this.#targetFor(target, folder, links));

    // With any other flag, older versions forget that this is the default.
    if (options.get('type') === 'bind' && !options.has('rw') && !options.has('ro')) options.set('ro', undefined);

    const from = options.get('from');
    if (from) {
      options.set('from', this.#mountable(await this.#sourceOf(step, from)));
      inputs.push(...this.lines, ...this.#host.given.values());
    }

    const mount = [...options].map(([name, value]) => (value === undefined ? name : `${name}=${value}`)).join();
    if (options.get('type') === 'bind')
      inputs.push(mount, await this.#host.hashOf(from ? '.' : (options.get('source') ?? '.')));

    // The jail has these flags, and no mount within it can drop them.
    return ['bind', 'cache'].includes(options.get('type') ?? '') ? `${mount},nosuid,nodev` : mount;
  }
}

function mountOptionsIn(mount: string): MountOptions {
  const options: MountOptions = new Map([['type', 'bind']]);
  for (const [name, value] of mount.split(',').map(splitPair)) options.set(mountAliases.get(name) ?? name, value);

  return options;
}

function stageCalled(name: string, stages: readonly Stage[]): Stage | undefined {
  return stages.findLast((stage) => stage.name === name.toLowerCase());
}

/** The names of arguments are part of the cache key of all later steps. */
function cacheKeyLines(inputs: readonly string[]): readonly string[] {
  if (inputs.length === 0) return [];
  return [`ARG CACHE_KEY_${shortDigest(digestOf(Buffer.from(JSON.stringify(inputs))))}=1`];
}

function errorAt({ line }: Instruction, problem: string): Error {
  return new Error(`line ${line} of the Dockerfile: ${problem}`);
}
