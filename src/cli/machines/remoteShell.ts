import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { shellWord } from '../../foundation/base/index.ts';
import { lockFile, logFile, peerPort, scriptPrelude, stepSecondsMax } from '../../peer/server/index.ts';
import { type SshRoute, sshOptions } from '../connection/sshForwarding.ts';
import { Exit } from '../core/exit.ts';
import { logLinesMax, outputLengthMax } from './limits.ts';
import { loginCodes, loginFailure } from './loginFailure.ts';
import { textOfTarget } from './target.ts';

/** Runs its arguments as root. */
const asRoot = `
if [ "$(id -u)" = 0 ]; then exec "$@"; fi
command -v sudo > /dev/null || exit ${loginCodes.noSudo}
sudo -n true 2> /dev/null || exit ${loginCodes.sudoRefuses}
exec sudo -n env SSH_CONNECTION="$SSH_CONNECTION" "$@"`;

/** Runs its arguments with their output in the log, where a broken connection cannot end them by SIGPIPE. */
const logged = `
timeout --verbose ${stepSecondsMax} "$@" > ${logFile} 2>&1 && exit
tail -n ${logLinesMax} ${logFile} >&2
echo 'All output of this step is in ${logFile}.' >&2
exit 1`;

/** A step may have to wait for the lock as long as it may run. */
const commandMsMax = (2 * stepSecondsMax + 60) * 1000;

/** Runs scripts as root on a machine, through the `ssh` of this one. Failures are an `Exit` that names the machine. */
export class RemoteShell {
  readonly route: SshRoute;
  /** The machine as the user has named it. */
  readonly label: string;

  constructor(route: SshRoute) {
    this.route = route;
    this.label = textOfTarget(route);
  }

  /** Returns the output of a script, which ends at its first failing line. */
  read(script: string): Promise<string> {
    return this.#run(wordsOf(script));
  }

  /** Runs a script that changes the machine. It outlives the connection, and the next one waits for its end. */
  async change(script: string, input?: string | Uint8Array): Promise<void> {
    const locked = ['flock', '--close', '--wait', String(stepSecondsMax), lockFile];

    await this.#run([...locked, 'sh', '-c', logged, 'sh', ...wordsOf(script)], input);
  }

  /** Later commands need forwarded ports. The server tells a refusal from a port without a listener. */
  async checkForwarding(): Promise<void> {
    const ssh = spawn('ssh', ['-o', 'ControlPath=none', '-W', `localhost:${peerPort}`, ...sshOptions(this.route)], {
      stdio: ['ignore', 'ignore', 'pipe'],
      timeout: commandMsMax,
    });
    const errors = tailOf(ssh.stderr);
    await once(ssh, 'close');

    if (errors().includes('administratively prohibited'))
      throw new Exit(
        1,
        `${this.label}: Its SSH forwards no ports. Set AllowTcpForwarding yes, and use a key without restrict.`,
      );
  }

  async #run(words: readonly string[], input?: string | Uint8Array): Promise<string> {
    const command = ['sh', '-c', asRoot, 'sh', ...words].map(shellWord).join(' ');
    const ssh = spawn('ssh', ['-T', ...sshOptions(this.route), command], { timeout: commandMsMax });
    const output = tailOf(ssh.stdout);
    const errors = tailOf(ssh.stderr);

    // The exit code tells why a script has not read its input.
    ssh.stdin.on('error', () => undefined).end(input);

    const [code] = await once(ssh, 'close').catch((error: Error) => {
      throw new Exit(1, `ssh cannot be started: ${error.message}. Install the OpenSSH client.`);
    });
    if (code === 0) return output();

    const reason = loginFailure(this.route, code ?? loginCodes.ssh, errors());
    throw new Exit(1, `${this.label}: ${reason ?? `A command has failed there.\n${printable(errors()).trimEnd()}`}`);
  }
}

function wordsOf(script: string): readonly string[] {
  return ['sh', '-ec', `${scriptPrelude}\n${script}`];
}

/** Returns a function that returns the end of a stream's text so far. */
function tailOf(stream: Readable): () => string {
  let text = '';
  stream.setEncoding('utf8').on('data', (chunk: string) => {
    text = (text + chunk).slice(-outputLengthMax);
  });

  return () => text;
}

/** Progress bars in a log would move the cursor. */
function printable(text: string): string {
  return text.replaceAll(/[^\P{Cc}\n\t]/gu, '');
}
