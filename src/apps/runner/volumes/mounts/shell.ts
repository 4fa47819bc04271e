import { delimiter } from 'node:path';
import { ErrorTail, type Machine } from '../../machine/index.ts';

export type Variables = Readonly<Record<string, string | number>>;

/** Values reach a script only as variables, so they stay text. The path of a service often lacks the folders of root. */
export function environmentWith(variables: Variables): Record<string, string> {
  const folders = [process.env['PATH'], '/usr/sbin', '/usr/bin', '/sbin', '/bin'].filter(Boolean);
  const texts = Object.entries(variables).map(([name, value]) => [name, String(value)]);

  return { PATH: folders.join(delimiter), LC_ALL: 'C', ...Object.fromEntries(texts) };
}

/** Runs lines of shell with the rights of the peer, and returns their short output. Rejects with their error output. */
export async function runScript(
  machine: Machine,
  script: string,
  variables: Variables,
  signal?: AbortSignal,
): Promise<string> {
  signal?.throwIfAborted();

  const errors = new ErrorTail([]);
  let output = '';
  const print = (chunk: Buffer, isError: boolean): void => {
    if (isError) errors.append(chunk);
    else output += String(chunk);
  };

  const launch = { words: ['/bin/sh', '-euc', script], uid: undefined };
  const group = machine.spawn(launch, { cwd: '/', env: environmentWith(variables) }, print, true);
  const kill = (): void => void group.kill();
  signal?.addEventListener('abort', kill);

  const { code, text } = await group.ended;
  signal?.removeEventListener('abort', kill);
  await group.kill();

  if (code !== 0) throw new Error(errors.explain(text));
  return output.trim();
}
