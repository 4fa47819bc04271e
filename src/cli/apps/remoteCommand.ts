import type { Readable, Writable } from 'node:stream';
import { type AppReport, atParameter } from '../../httpApi/index.ts';
import { Exit } from '../exit.ts';
import { fetchJson, type PeerFlags } from '../httpClient.ts';
import { fetchPeer } from '../peerLogin.ts';
import { deployKeyIn } from './deployKey.ts';
import { followLines } from './deployLines.ts';

export interface RemoteCommand {
  readonly app: string;
  readonly command: string;
  /** The service whose kept folder it needs. Missing: it gets the first one, if that is available. */
  readonly service?: string | undefined;
  /** It serves `selfman files`. */
  readonly isForFiles?: boolean;
  /** It is destroyed when the command has ended. */
  readonly input: Readable;
  readonly output: Writable;
}

/** Runs a command of an application, on the peer with its kept folder if it has one. Throws its exit code. */
export async function runRemotely(
  { app, command, service, isForFiles, input, output }: RemoteCommand,
  flags: PeerFlags,
): Promise<void> {
  try {
    const holder = await holderOf(app, service, flags);
    const at = holder === undefined ? {} : { [atParameter]: holder };
    const query = new URLSearchParams({ command, input: '', ...(service !== undefined && { service }), ...at });
    if (isForFiles) query.set('files', '');

    const begun = (id: string, url: string): void =>
      void passInput(input, `${url}/apps/${app}/input?${new URLSearchParams({ id, ...at })}`, deployKeyIn(flags.data));

    const options = { begun, output, afterBreak: 'the command may have run in part' };
    const ended = await followLines(`/apps/${app}/run?${query}`, 'POST', flags, undefined, options);
    if (ended.kind === 'error') throw new Exit(1, `The command did not run: ${ended.error}.`);
    if (ended.kind === 'exit' && ended.code !== 0) throw new Exit(ended.code, '');
  } finally {
    // An open input would keep this process running.
    input.destroy();
  }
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
  const folder = services.find(({ name, data }) => data?.kind === 'folder' && name === (chosen ?? name))?.data;
  // A peer with an instance of a container can run it, and has its image.
  if (folder === undefined)
    return instances.find((one) => one.service === chosen && one.isolation === 'container')?.peer;

  return folder.state === 'unavailable' ? undefined : folder.primary;
}

/** Sends input to a command, until the input or the command ends. */
async function passInput(input: Readable, url: string, headers: Readonly<Record<string, string>>): Promise<void> {
  const send = (body: Uint8Array): Promise<boolean> =>
    fetchPeer(url, { method: 'POST', headers, body }).then(
      ({ ok }) => ok,
      // The peer has the input, but the command has not read it for five minutes.
      ({ cause }: { readonly cause?: NodeJS.ErrnoException }) => cause?.code === 'UND_ERR_HEADERS_TIMEOUT',
    );

  try {
    for await (const chunk of input) if (!(await send(chunk))) return;
    await send(new Uint8Array());
  } catch {
    // The command has ended, and the input was closed.
  }
}
