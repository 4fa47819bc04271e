import { lchownSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../../../foundation/base/index.ts';
import {
  containerRoot,
  errorTailBytesMax,
  type Machine,
  oomScores,
  type Print,
  type ProcessGroup,
  type StartRequest,
  spaceOf,
} from '../../../machine/index.ts';
import { installErrorLengthMax } from '../../../release/index.ts';
import { pathOf, type Tool } from '../tools.ts';
import type { ImageStore } from './imageStore.ts';
import { reserveBytes, roomPollMs, workMsMax } from './limits.ts';

/** The context of a step that makes or unpacks an image. */
export interface ImageWork {
  readonly machine: Machine;
  readonly store: ImageStore;
  /** From `ImageStore.withScratch`. */
  readonly scratch: string;
  readonly signal: AbortSignal;
  /** Shows a line to the operator who waits. */
  readonly say: (line: string) => void;
}

/** Returns the folder that programs in the jail of this work can write. */
export function jailHomeOf({ scratch }: ImageWork): string {
  const home = join(scratch, 'home');
  mkdirSync(home, { recursive: true });
  lchownSync(home, containerRoot, containerRoot);

  return home;
}

/** Runs a program on untrusted files, in a jail that sees `scratch` and has no network. `mountCommands` run in `scratch`. */
export function runInJail(
  work: ImageWork,
  tool: Tool,
  words: readonly string[],
  mountCommands?: readonly string[],
): Promise<void> {
  const program = pathOf(tool);
  const command = `exec ${[program, ...words].map(shellWord).join(' ')}`;

  return supervise(work, (print) =>
    startInJail(work, command, { readOnly: [program], ...(mountCommands && { mountCommands }) }, print),
  );
}

/** Starts a line for a shell in such a jail. `more`: what else it gets. */
export function startInJail(work: ImageWork, line: string, more: Partial<StartRequest>, print: Print): ProcessGroup {
  const home = jailHomeOf(work);
  const env = { ...more.env, HOME: home, TMPDIR: home };
  const request = { ...more, release: work.scratch, home, env, oomScore: oomScores.build };

  return work.machine.start({ app: 'image', isolation: 'container', command: `umask 022; ${line}` }, request, print);
}

/** Runs processes to their end, and rejects with their last error. They are killed before they fill the disk. */
export async function supervise(
  { scratch, signal }: Pick<ImageWork, 'scratch' | 'signal'>,
  start: (print: Print) => ProcessGroup,
): Promise<void> {
  let errors = '';
  const group = start((chunk) => {
    errors = (errors + String(chunk)).slice(-errorTailBytesMax);
  });
  group.lowerPriority();

  const endMs = performance.now() + workMsMax;
  let reason: string | undefined;
  const watch = setInterval(() => {
    if (signal.aborted) reason ??= (signal.reason as Error).message;
    if (spaceOf(scratch).free < reserveBytes) reason ??= 'the disk is nearly full';
    if (performance.now() > endMs) reason ??= `it took more than ${workMsMax / 60_000} minutes`;
    if (reason !== undefined) void group.kill();
  }, roomPollMs);

  const { code, text } = await group.ended;
  clearInterval(watch);
  await group.kill();

  if (code !== 0) throw new Error(reason ?? (lastErrorIn(errors) || text));
}

/** The programs log as `time="…" level=fatal msg="…"`. */
function lastErrorIn(output: string): string {
  const line = output.trim().split('\n').at(-1)!;
  const message = /\bmsg="(.*)"/.exec(line)?.[1]?.replaceAll('\\"', '"') ?? line;

  return message.trim().slice(-installErrorLengthMax);
}
