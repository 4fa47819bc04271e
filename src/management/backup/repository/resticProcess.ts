import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { assert } from '../../../foundation/base/index.ts';
import { BucketError, servePast } from '../bucket/index.ts';
import { locationOf, type RepositoryAccess } from '../index.ts';
import { cleanUpSeconds, errorsLengthMax, outputLengthMax } from './limits.ts';
import { errorOf, isFinal, RepositoryError, reasonIn } from './repositoryError.ts';

export interface ResticRequest {
  readonly access: RepositoryAccess;
  readonly words: readonly string[];
  readonly cwd?: string;
  readonly signal?: AbortSignal | undefined;
  /** The time limit. Progress starts it again. */
  readonly msMax: number;
  readonly dropsOutput?: true;
  /** Gets each line of the output, and returns whether it shows progress. */
  readonly onLine?: (line: string, pid: number) => boolean;
  /** Called at the time limit. Returns whether there was progress since the last call. */
  readonly hasProgressed?: () => Promise<boolean>;
  /** Returns whether the errors so far show that further retries are in vain. */
  readonly isHopeless?: (errors: string) => boolean;
  readonly onStart?: (pid: number) => void;
}

export interface ResticOutput {
  /** Empty with `onLine`. */
  readonly output: string;
  readonly warnings: string;
}

/** Ends restic when descriptor 3 closes, which also happens if this process is killed. */
const supervisor = `(read -r _ <&3 || { kill -INT 0; sleep ${cleanUpSeconds}; kill -KILL 0; }) >/dev/null 2>&1 &
exec nice restic "$@" 3<&-`;

const inheritedPattern = /^(PATH|TMPDIR|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY)$/i;

/** Runs restic to its end. Rejects with a `RepositoryError`, or with the reason of the signal. */
export async function runRestic(request: ResticRequest): Promise<ResticOutput> {
  const { access, signal } = request;
  const env = environmentOf(access);
  const name = env.RESTIC_REPOSITORY;
  if (access.bucketAt === undefined) return runProcess(request, env, name);

  const past = await servePast(access.address, access.bucketAt, signal).catch((error) => {
    throw error instanceof BucketError ? new RepositoryError('other', `cannot read ${name}: ${error.message}`) : error;
  });

  try {
    return await runProcess(request, { ...env, RESTIC_REPOSITORY: past.address }, name);
  } catch (error) {
    signal?.throwIfAborted();
    throw past.problem === undefined ? error : new RepositoryError('other', `cannot read ${name}: ${past.problem}`);
  } finally {
    past.close();
  }
}

/** `name`: the repository in messages. */
async function runProcess(request: ResticRequest, env: NodeJS.ProcessEnv, name: string): Promise<ResticOutput> {
  const { words, cwd, signal, msMax, dropsOutput, onLine, hasProgressed, isHopeless } = request;
  signal?.throwIfAborted();
  const child = spawn('/bin/sh', ['-c', supervisor, 'restic', ...words], {
    cwd,
    env,
    detached: true,
    stdio: ['ignore', dropsOutput ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  const lifeline = (child.stdio[3] as Writable).on('error', () => undefined);
  let output = '';
  let warnings = '';
  let interruption: unknown;
  let isOver = false;
  if (child.pid !== undefined) request.onStart?.(child.pid);

  const interrupt = (reason: unknown): void => {
    interruption ??= reason;
    lifeline.destroy();
    // A process that waits for a hanging disk cannot be killed.
    setTimeout(() => child.emit('close', null), 2_000 * cleanUpSeconds).unref();
  };
  const onAbort = (): void => interrupt(signal?.reason);
  const onTimeLimit = async (): Promise<void> => {
    const isWorking = await hasProgressed?.();
    if (isOver) return;

    const reason = reasonIn(warnings) ?? `no progress for ${msMax / 1000} s`;
    if (isWorking) late.refresh();
    else interrupt(new RepositoryError('other', `the repository ${name} does not answer: ${reason}`));
  };
  const late = setTimeout(() => void onTimeLimit(), msMax);
  signal?.addEventListener('abort', onAbort);

  child.stderr!.setEncoding('utf8').on('data', (text: string) => {
    if (warnings.length < errorsLengthMax) warnings += text;
    if (isFinal(warnings) || isHopeless?.(warnings)) interrupt(errorOf(null, warnings, name));
  });
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    if (output.length > outputLengthMax) return interrupt(new RepositoryError('other', 'restic printed too much'));
    output += text;
    if (onLine === undefined) return;

    const lines = output.split('\n');
    output = lines.pop()!;
    for (const line of lines) if (onLine(line, child.pid!)) late.refresh();
  });
  child.once('exit', () => lifeline.end('done\n'));

  try {
    const [code] = await once(child, 'close');
    if (interruption !== undefined) throw interruption;
    if (code !== 0) throw errorOf(code, warnings, name);
    return { output, warnings };
  } finally {
    isOver = true;
    clearTimeout(late);
    signal?.removeEventListener('abort', onAbort);
  }
}

/** Secrets go through the environment, because other users can read a command line. */
function environmentOf({ address, password }: RepositoryAccess): NodeJS.ProcessEnv & { RESTIC_REPOSITORY: string } {
  const location = locationOf(address);
  assert(location !== undefined, 'the address of a repository was checked');

  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inheritedPattern.test(name))),
    RESTIC_REPOSITORY: location.name,
    RESTIC_PASSWORD: password,
    RESTIC_PROGRESS_FPS: '0.2',
    AWS_ACCESS_KEY_ID: location.login?.key,
    AWS_SECRET_ACCESS_KEY: location.login?.secret,
    AWS_DEFAULT_REGION: location.login?.region,
    // The memory of restic grows with its threads, and with the garbage that Go tolerates.
    GOMAXPROCS: '2',
    GOGC: '20',
  };
}
