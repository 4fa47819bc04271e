import { execFile } from 'node:child_process';
import { failure, type Result, success } from '../../foundation/base/index.ts';
import { scriptPrelude } from './aptScripts.ts';
import { outputBytesMax, stepSecondsMax } from './limits.ts';

/** Runs a script on this machine, up to its first failing line. Returns its output, or the line that explains its failure. */
export function runScript(script: string, signal?: AbortSignal): Promise<Result<string, string>> {
  // `timeout` passes a signal on to all processes of the script.
  const words = [String(stepSecondsMax), '/bin/sh', '-ec', `${scriptPrelude}\n${script}`];

  return new Promise((resolve) => {
    const child = execFile(
      'timeout',
      words,
      { maxBuffer: outputBytesMax, ...(signal && { signal }) },
      (error, output, errors) =>
        resolve(
          error === null
            ? success(output)
            : failure(causeIn(`${errors}\n${output}`) ?? `a command has ended with ${error.code}`),
        ),
    );
    child.stdin?.end();
  });
}

/** Returns the error of dpkg or apt in an output, or else its last line. */
export function causeIn(output: string): string | undefined {
  // apt runs dpkg in a terminal.
  const ofDpkg = /^dpkg: (error processing .*\r?\n.*)/m.exec(output)?.[1];
  const ofApt = /^E: (.*)/m.exec(output)?.[1];

  return (ofDpkg ?? ofApt ?? output.trim().split('\n').at(-1))?.replace(/\s+/g, ' ').replace(/\.$/, '') || undefined;
}
