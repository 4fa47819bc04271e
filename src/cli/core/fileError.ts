import { Exit } from './exit.ts';

/** The `Exit` for a file or folder that could not be opened, read or written; undefined for any other error. */
export function exitOfFile(error: unknown): Exit | undefined {
  const { path, syscall, message, code } = error as Partial<NodeJS.ErrnoException>;
  // A folder can be opened, and only the read that follows fails: that error has no path.
  const named = path ?? (code === 'EISDIR' ? 'a folder as a file' : undefined);
  if (named === undefined || syscall === undefined || message === undefined) return undefined;

  // As "ENOENT: no such file or directory, open 'x'".
  const reason = /^\w+: (.+), \w+/.exec(message)?.[1] ?? message;
  return new Exit(2, `Cannot open ${named}: ${reason}. Check the path and its permissions.`);
}
