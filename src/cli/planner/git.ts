import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GitRemote } from '../../apps/hosting/index.ts';
import { attempt, shellWord } from '../../foundation/base/index.ts';
import { gitBytesMax, gitErrorLengthMax } from '../core/limits.ts';

/** A failure of git, as a sentence. */
export class GitError extends Error {}

const systemAuthorities = '/etc/ssl/certs/ca-certificates.crt';

/** Runs git with the login of a repository, and with no setting of the machine. */
export class Git {
  readonly #folder: string;
  readonly #settings: (readonly [string, string])[];
  readonly #ssh: string;
  readonly #stop = new AbortController();

  /** `folder`: a new one for the login, which is in no argument and no variable. */
  constructor({ url, token, privateKey, knownHosts = '' }: GitRemote, folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { mode: 0o700 });

    // SOURCE-5: a submodule can name neither a path of the machine nor a program.
    this.#settings = [
      ['protocol.allow', 'never'],
      ...['https', 'http', 'ssh', 'git'].map((name) => [`protocol.${name}.allow`, 'always'] as const),
      ['core.hooksPath', '/dev/null'],
      ['advice.detachedHead', 'false'],
      // Otherwise git asks DNS for the name of the machine at each change of a ref.
      ['user.name', 'selfman'],
      ['user.email', 'selfman@localhost'],
      ['gc.auto', '0'],
      ['maintenance.auto', 'false'],
    ];

    if (token !== undefined) this.#addToken(new URL(url), token);
    this.#addAuthorities();

    const key = privateKey === undefined ? [] : ['-i', this.#write('key', privateKey)];
    const options = [
      'BatchMode=yes',
      'IdentitiesOnly=yes',
      'StrictHostKeyChecking=accept-new',
      'UpdateHostKeys=no',
      'LogLevel=ERROR',
      `UserKnownHostsFile="${this.#write('known_hosts', knownHosts)}"`,
    ];
    this.#ssh = ['ssh', '-F', '/dev/null', ...key, ...options.flatMap((one) => ['-o', one])].map(shellWord).join(' ');
  }

  /** The keys of the hosts, with those that it has just accepted. */
  get knownHosts(): string {
    return readFileSync(join(this.#folder, 'known_hosts'), 'utf8');
  }

  /** Returns the output. Throws a `GitError`, or the reason of `abort`. */
  async run(cwd: string, ...words: readonly string[]): Promise<string> {
    const { signal } = this.#stop;
    signal.throwIfAborted();

    const child = spawn('git', words, { cwd, env: this.#variables, stdio: ['ignore', 'pipe', 'pipe'], signal });
    const chunks: Buffer[] = [];
    let bytes = 0;
    let errors = '';

    child.stderr.setEncoding('utf8').on('data', (text) => (errors = (errors + text).slice(0, gitErrorLengthMax)));
    child.stdout.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > gitBytesMax) this.abort(new RangeError('The repository has too many files or branches.'));
      else chunks.push(chunk);
    });

    const [code] = await once(child, 'close').catch((error: NodeJS.ErrnoException) => {
      signal.throwIfAborted();
      throw new GitError(error.code === 'ENOENT' ? 'A server lacks git. Run on each: apt install git' : error.message);
    });
    signal.throwIfAborted();

    if (code !== 0) throw new GitError(errors.trim() || `git ${words[0]} ended with exit code ${code}.`);
    return String(Buffer.concat(chunks));
  }

  /** Ends the running command, and refuses further ones. */
  abort(reason: Error): void {
    this.#stop.abort(reason);
  }

  removeLogin(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  get #variables(): NodeJS.ProcessEnv {
    const settings = this.#settings.flatMap(([key, value], i) => [
      [`GIT_CONFIG_KEY_${i}`, key],
      [`GIT_CONFIG_VALUE_${i}`, value],
    ]);

    return {
      PATH: process.env['PATH'],
      HOME: this.#folder,
      LC_ALL: 'C',
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_TERMINAL_PROMPT: '0',
      GIT_SSH_COMMAND: this.#ssh,
      GIT_CONFIG_COUNT: String(this.#settings.length),
      ...Object.fromEntries(settings),
    };
  }

  /** Git gives it only to the host of the repository, also after a redirect and for submodules. */
  #addToken({ protocol, host }: URL, token: string): void {
    const [, user = 'x-access-token', password = ''] = /^(?:([^:]*):)?(.*)$/.exec(token)!;
    const line = `${protocol}//${encodeURIComponent(user)}:${encodeURIComponent(password)}@${host}\n`;

    this.#settings.push(['credential.helper', `store --file ${shellWord(this.#write('credentials', line))}`]);

    // Teams name submodules by the URL with which they clone.
    const { hostname } = new URL(`${protocol}//${host}`);
    for (const start of [`git@${hostname}:`, `ssh://git@${hostname}/`])
      this.#settings.push([`url.${protocol}//${host}/.insteadOf`, start]);
  }

  /** Git trusts the authorities that the peer trusts. */
  #addAuthorities(): void {
    const extra = attempt(() => readFileSync(process.env['NODE_EXTRA_CA_CERTS']!, 'utf8'));
    if (extra === undefined) return;

    const usual = existsSync(systemAuthorities) ? readFileSync(systemAuthorities, 'utf8') : '';
    this.#settings.push(['http.sslCAInfo', this.#write('authorities.pem', `${usual}\n${extra}`)]);
  }

  #write(name: string, text: string): string {
    const path = join(this.#folder, name);
    writeFileSync(path, text, { mode: 0o600 });

    return path;
  }
}
