import type { Exit, Print, ProcessGroup } from '../machine/index.ts';

/** Waits until a command or a build has exited, and gives the processes that it leaves `stopMs` to end. */
export async function exitOf(group: ProcessGroup, stopMs: number, print: Print): Promise<Exit> {
  const exit = await group.ended;

  // The kernel kills the shell too, so nothing else would say it.
  if (group.wasKilledUnasked) void print(Buffer.from('It was killed, probably for using too much memory.\n'), true);

  await group.end(stopMs);
  return exit;
}
