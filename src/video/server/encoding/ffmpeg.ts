import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { findProgram, Guard, Launcher, remove, signal } from '../../../apps/runner/index.ts';
import { shellWord } from '../../../foundation/base/index.ts';
import { errorBytesMax, errorLengthMax, trialMs } from '../limits.ts';
import { videoFolders } from '../media/folders.ts';
import type { VideoSettings } from '../messages.ts';

/** No application has this name. */
const app = '_video';
/** The descriptor of the first output. */
export const firstOutput = 3;
export const missingIndex = 'the recording was not finished: its index is missing';
/** Encodes a moment with the codecs of all renditions. */
const trialWords = '-f lavfi -i color=size=16x16[out0];anullsrc[out1] -t 0.04 -c:v libx264 -c:a aac -f null -'.split(
  ' ',
);

/** A running ffmpeg. */
export interface FfmpegRun {
  readonly child: ChildProcess;
  /** The pipes from `firstOutput` on. */
  readonly outputs: readonly Readable[];
  /** Resolves with ffmpeg's error, or with an empty text after a success. */
  readonly ended: Promise<string>;
  kill(): void;
}

/** Returns the reason if this machine has no ffmpeg, otherwise an empty text. `peer`: the name of this peer. */
export function missingFfmpegOn(peer: string): string {
  if (findProgram('ffmpeg') !== undefined) return '';
  return `ffmpeg is missing on peer ${peer}. Install the package ffmpeg there, for example with apt install ffmpeg`;
}

/** Starts the ffmpeg of this machine, isolated like an application. It gets no folder with data: all output is piped. */
export class Ffmpeg {
  readonly #settings: VideoSettings;
  #launcher: Launcher | undefined;
  #guard: Guard | undefined;
  #trial: Promise<void> | undefined;
  #trialProblem = '';
  /** Builds differ in these. Both count as present until the trial has ended. */
  abilities = { canToneMap: true, hasSrt: true };

  constructor(settings: VideoSettings) {
    this.#settings = settings;
  }

  /** Why ffmpeg cannot run here; empty if it can. The first use starts a trial, whose failure shows a moment later. */
  get problem(): string {
    void this.check();
    return this.#obstacle || this.#trialProblem;
  }

  /** Resolves when `problem` includes the result of the trial. */
  async check(): Promise<void> {
    if (this.#trial === undefined && this.#obstacle === '') this.#trial = this.#try();
    await this.#trial;
  }

  async #try(): Promise<void> {
    const error = await this.#examine().catch(({ message }: Error) => message);
    if (error === '') {
      this.#trialProblem = '';
      return;
    }

    const advice = 'Install an ffmpeg with libx264 whose libraries are below /usr, or in lib beside its bin folder';
    this.#trialProblem = `ffmpeg does not work in its jail on peer ${this.#settings.peer} (${error}). ${advice}`;
    setTimeout(() => (this.#trial = undefined), trialMs).unref();
  }

  /** Returns the error of the trial. */
  async #examine(): Promise<string> {
    const { error } = await this.#outcomeOf(trialWords);
    if (error !== '') return error;

    const filters = await this.#outcomeOf(['-filters']);
    const protocols = await this.#outcomeOf(['-protocols']);
    this.abilities = { canToneMap: / zscale /.test(filters.output), hasSrt: / srt$/m.test(protocols.output) };
    return filters.error || protocols.error;
  }

  async #outcomeOf(words: readonly string[]): Promise<{ output: string; error: string }> {
    const run = this.#spawn(words, 0, []);
    const timeout = setTimeout(run.kill, trialMs);
    const [output, error] = await Promise.all([text(run.child.stdout!), run.ended]);
    clearTimeout(timeout);
    return { output, error };
  }

  get #obstacle(): string {
    const { peer, isSecured } = this.#settings;
    const missing = missingFfmpegOn(peer);
    if (missing !== '' || !isSecured || this.#isolating.isolation !== 'none') return missing;
    return `peer ${peer} cannot isolate ffmpeg: ${this.#isolating.advice}`;
  }

  /**
   * `inputs`: descriptors of files, or a pipe. The first is standard input, and the others follow the outputs. Throws if
   * ffmpeg cannot run.
   */
  start(words: readonly string[], outputs: number, ...inputs: readonly (number | 'pipe')[]): FfmpegRun {
    if (this.problem !== '') throw new Error(this.problem);
    return this.#spawn(words, outputs, inputs);
  }

  #spawn(words: readonly string[], outputs: number, inputs: readonly (number | 'pipe')[]): FfmpegRun {
    const program = realpathSync(findProgram('ffmpeg')!);
    const { homes } = videoFolders(this.#settings.apps);
    const home = mkdtempSync(join(homes, 'ffmpeg-'));
    const all = [program, '-nostdin', '-hide_banner', '-loglevel', 'error', ...words];
    const launch = this.#isolating.launch({
      app,
      isolation: this.#isolating.isolation,
      command: `exec ${all.map(shellWord).join(' ')}`,
      env: {},
      places: { release: dirname(program), own: home, readOnly: librariesOf(program) },
    });
    const { uid, env, mark } = launch;
    const child = spawn(launch.words[0]!, launch.words.slice(1), {
      cwd: '/',
      env,
      detached: true,
      ...(uid !== undefined && { uid, gid: uid }),
      stdio: [inputs[0] ?? 'ignore', 'pipe', 'pipe', ...Array<'pipe'>(outputs).fill('pipe'), ...inputs.slice(1)],
    });
    const ended = endOf(child).finally(() => void remove(home));
    const { pid } = child;
    if (pid === undefined) throw new Error('the peer cannot start another process');

    this.#guard ??= new Guard(homes);
    this.#guard.add(pid, mark);
    child.once('exit', () => this.#guard?.remove(pid, mark));

    // A broken pipe means that ffmpeg has ended, which `ended` reports.
    for (const pipe of child.stdio) pipe?.on('error', () => undefined);
    const kill = (): void => {
      if (child.exitCode === null && child.signalCode === null) signal(-pid, 'SIGKILL');
      for (const pipe of child.stdio) if (pipe !== child.stderr) pipe?.destroy();
    };

    return { child, outputs: child.stdio.slice(firstOutput, firstOutput + outputs) as Readable[], ended, kill };
  }

  /** Probing the machine takes a moment, so it waits for the first use. */
  get #isolating(): Launcher {
    this.#launcher ??= new Launcher(dirname(this.#settings.apps), this.#settings.apps);
    return this.#launcher;
  }
}

/** Returns the library folders of an installation with its own prefix. The jail has those of the system. */
function librariesOf(program: string): readonly string[] {
  const prefix = dirname(dirname(program));
  return prefix === '/' ? [] : ['lib', 'lib64'].map((name) => join(prefix, name)).filter(existsSync);
}

function endOf(child: ChildProcess): Promise<string> {
  let output = '';
  child.stderr?.on('data', (chunk) => (output = (output + String(chunk)).slice(-errorBytesMax)));
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    const exited = new Promise((done) => child.once('exit', done));
    const read = new Promise((done) => child.stderr?.once('close', done));
    void Promise.all([exited, read]).then(() =>
      resolve(child.exitCode === 0 ? '' : errorIn(output) || (child.signalCode ?? `exit code ${child.exitCode}`)),
    );
  });
}

/** Returns the last error in ffmpeg's output. URLs may hold passwords, so they are left out. */
export function errorIn(output: string): string {
  // The last line would be "Invalid argument".
  if (/Format not on whitelist/.test(output)) return 'its format is not supported';
  if (/moov atom not found/.test(output) && !/detected only with low score/.test(output)) return missingIndex;

  const errors = output.split('\n').filter((line) => !/\[(info|warning)\] /.test(line));
  const lines = errors.map((line) =>
    line
      .replace(/^\[[^\]]* @ [^\]]*\] /, '')
      .replace(/^\[(error|fatal)\] /, '')
      .replace(/^(file:)?\/dev\/(stdin|fd\/\d+): |^\w+:\/\/\S+: /, '')
      .replace(/\w+:\/\/\S+/g, 'URL')
      .replace(/[^ -~]/g, '')
      .trim(),
  );
  const last = lines.findLast((line) => line !== '' && !/^(Last message|Conversion failed)/.test(line));
  return (last ?? '').slice(0, errorLengthMax).replace(/[.!]$/, '');
}
