import { PassThrough, pipeline, type Readable, type Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { type AppReport, atParameter } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { inputPieceBytes, loginCheckMsMax, lostInputWaitMs, unreadInputWaitMs } from '../core/limits.ts';
import { deployKeyIn } from './deployKey.ts';
import { type Begun, followLines } from './deployLines.ts';
import { fetchJson, type PeerFlags } from './httpClient.ts';
import type { LocalTerminal } from './localTerminal.ts';
import { fetchPeer, LoginNeeded } from './peerLogin.ts';

export interface CommandStreams {
  /** It is destroyed when the command has ended. */
  readonly input: Readable;
  readonly output: Writable;
  /** The terminal of both; missing: the command gets pipes. */
  readonly terminal?: LocalTerminal | undefined;
}

export interface RemoteCommand extends CommandStreams {
  readonly app: string;
  /** A line for a shell, or words for the entry point of a container. */
  readonly command: string | readonly string[];
  /** The service whose kept folder it needs. Missing: it gets the first one, if that is available. */
  readonly service?: string | undefined;
  /** It serves `selfman files`. */
  readonly isForFiles?: boolean;
}

interface CommandRequest {
  readonly app: string;
  readonly operation: 'run' | 'exec';
  readonly parameters: Readonly<Record<string, string>>;
  /** Missing: the one that gets the request. */
  readonly peer: string | undefined;
}

/** Runs a command of an application, on the peer with its kept folder if it has one. Throws its exit code. */
export async function runRemotely(
  { app, command, service, isForFiles, ...streams }: RemoteCommand,
  flags: PeerFlags,
): Promise<void> {
  // An older peer refuses a request without `command`. With both it would skip the entry point.
  const what = typeof command === 'string' ? { command } : { args: JSON.stringify(command) };
  const parameters = { ...what, ...(service !== undefined && { service }), ...(isForFiles && { files: '' }) };

  try {
    await attach({ app, operation: 'run', parameters, peer: await holderOf(app, service, flags) }, streams, flags);
  } finally {
    streams.input.destroy();
  }
}

/** What a shell reports after SIGPIPE. */
const brokenPipeCode = 141;

/** Starts a command, and passes on its input and output. Throws its exit code. */
export async function attach(
  { app, operation, parameters, peer }: CommandRequest,
  { input, output, terminal }: CommandStreams,
  flags: PeerFlags,
): Promise<void> {
  const at = peer === undefined ? {} : { [atParameter]: peer };
  const query = new URLSearchParams({ ...parameters, input: '', ...terminal?.parameters, ...at });
  const headers = deployKeyIn(flags.data);
  const broken = new AbortController();
  let peerUrl: string | undefined;

  const begun = ({ id, hasTerminal }: Begun, url: string): void => {
    peerUrl = url;
    const post = (path: string, more: Record<string, string>, body = new Uint8Array()): Promise<Response> =>
      fetchPeer(`${url}/apps/${app}/${path}?${new URLSearchParams({ id, ...more, ...at })}`, {
        method: 'POST',
        headers,
        body,
        signal: broken.signal,
      });

    const onSilence = (): void =>
      broken.abort(new Exit(1, '\nThe peer does not answer: the command may have run in part.'));

    if (hasTerminal) terminal?.begin((size) => post('terminal', { size }), onSilence);
    else if (terminal !== undefined) console.error('The peer cannot open a terminal, so the command gets pipes.');
    passInput(input, (body) => post('input', {}, body)).catch((error: Error) =>
      setTimeout(() => broken.abort(error), lostInputWaitMs).unref(),
    );
  };

  // Without a reader this process exits, which kills the command. That is no success.
  output.prependOnceListener('error', () => {
    process.exitCode = brokenPipeCode;
  });

  try {
    const options = { begun, output, stopped: broken.signal, afterBreak: 'the command may have run in part' };
    const ended = await followLines(`/apps/${app}/${operation}?${query}`, 'POST', flags, undefined, options).catch(
      async (error) => Promise.reject((await loginProblemAt(peerUrl)) ?? error),
    );
    if (ended.kind === 'error') throw new Exit(1, `The command did not run: ${ended.error}.`);
    if (ended.kind === 'exit' && ended.code !== 0) throw new Exit(ended.code, '');
  } finally {
    terminal?.end();
    // An open input, or a request to a lost peer, would keep this process running.
    broken.abort();
    input.destroy();
  }
}

/** A peer also ends a command when its token is revoked or expires. */
async function loginProblemAt(url: string | undefined): Promise<Exit | undefined> {
  if (url === undefined) return undefined;

  const request = { signal: AbortSignal.timeout(loginCheckMsMax) };
  const isRefused = await fetchPeer(`${url}/apps`, request).then(
    ({ status }) => status === 401,
    (error) => error instanceof LoginNeeded,
  );
  return isRefused ? new Exit(1, 'The login is no longer valid, so the command was stopped.') : undefined;
}

/** Returns the peer with the folder of a service, or else one with its container. */
export async function holderOf(
  app: string,
  service: string | undefined,
  flags: PeerFlags,
): Promise<string | undefined> {
  const { services = [], instances = [] } =
    (await fetchJson<readonly AppReport[]>('/apps', flags)).find(({ name }) => name === app) ?? {};
  const chosen = service ?? services.find(({ isDefaultForRuns }) => isDefaultForRuns)?.name;

  // That peer has the programs of the database.
  const database = services.find(({ name, engine }) => name === chosen && engine !== undefined)?.data;
  if (database !== undefined) return database.state === 'unavailable' ? undefined : database.primary;

  const folder = services.find(({ name, data }) => data?.kind === 'folder' && name === (chosen ?? name))?.data;
  // A peer with an instance of a container can run it, and has its image.
  if (folder === undefined)
    return instances.find((one) => one.service === chosen && one.isolation === 'container')?.peer;

  return folder.state === 'unavailable' ? undefined : folder.primary;
}

/** Sends input to a command, until the input or the command ends. Throws if a piece may have been lost. */
async function passInput(input: Readable, post: (body: Uint8Array<ArrayBuffer>) => Promise<Response>): Promise<void> {
  // Each piece takes a round trip, so the next one is gathered meanwhile.
  const gathered = new PassThrough({ readableHighWaterMark: inputPieceBytes });
  pipeline(input, gathered, () => undefined);

  for await (const chunk of gathered) if (!(await isRunningAfter(() => post(chunk)))) return;
  await isRunningAfter(() => post(new Uint8Array()));
}

async function isRunningAfter(send: () => Promise<Response>): Promise<boolean> {
  const lost = (reason: string): Exit => new Exit(1, `The command was stopped, because its input was lost: ${reason}`);

  const response = await send().catch(({ message, cause }: Error & { readonly cause?: NodeJS.ErrnoException }) => {
    // The peer has the input, but the command has not read it for five minutes.
    if (cause?.code !== 'UND_ERR_HEADERS_TIMEOUT') throw lost(`${cause?.message ?? message}.`);
  });
  if (response === undefined) return true;

  const text = await response.text();
  if (response.status === 429) return pause(unreadInputWaitMs).then(() => isRunningAfter(send));
  if (!response.ok && response.status !== 404) throw lost(text.trim());
  return response.ok;
}
