import { setTimeout as pause } from 'node:timers/promises';
import { wakeMsMax } from '../../apps/hosting/index.ts';
import { shellWord } from '../../foundation/base/index.ts';
import type { AppReport } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { LocalTerminal } from '../connection/localTerminal.ts';
import { attach, type CommandStreams, runRemotely } from '../connection/remoteCommand.ts';
import { Exit } from '../core/exit.ts';
import { deployPollMs } from '../core/limits.ts';
import { appNamed, change } from './apps.ts';
import { runJob } from './jobRun.ts';
import { parseAppName } from './serviceName.ts';

interface CommandFlags extends PeerFlags {
  /** False: the command gets pipes although this process has a terminal. */
  readonly tty: boolean;
}

type Instance = AppReport['instances'][number];

const defaultShell = ['sh', '-c', 'command -v bash > /dev/null && exec bash; exec sh'];

/** Runs a command with the files and settings of an application, and passes on input, output and the exit code. */
export async function run(
  name: string,
  given: readonly string[],
  flags: CommandFlags & { readonly service?: string; readonly args?: boolean },
): Promise<void> {
  const { app, part: service } = parseAppName(name, flags.service);
  const words = withoutDashes(given);
  if (flags.args) return runRemotely({ app, command: words, service, ...ownStreams(flags) }, flags);
  if (words.length === 0) return runJob(name, flags);

  const command = words.length === 1 ? words[0]! : words.map(shellWord).join(' ');

  await runRemotely({ app, command, service, ...ownStreams(flags) }, flags);
}

/** Runs a program in an instance. `name`: `APP`, `APP.SERVICE` or `APP.SERVICE.NUMBER`. */
export async function exec(
  name: string,
  given: readonly string[],
  flags: CommandFlags & { readonly user?: string },
): Promise<void> {
  const { app, part } = parseAppName(name);
  const words = withoutDashes(given);
  const report = await appNamed(app, flags);
  const service = report.services.find((one) => one.name === part);

  // The server of a managed database is closed to commands, so they run beside it.
  if (service?.engine === 'postgres') {
    const command = words.map(shellWord).join(' ') || 'psql';
    return runRemotely({ app, command, service: part, ...ownStreams(flags) }, flags);
  }

  if (service?.kind === 'store') throw new Exit(1, `${name} runs no program. To connect to it: selfman proxy ${name}`);
  if (service?.kind === 'files') throw new Exit(1, `${name} is a static site, and runs no program.`);

  const { id, peer } = instanceIn(await awake(report, flags), part);
  const user = flags.user === undefined ? {} : { user: flags.user };
  const parameters = { instance: id, words: JSON.stringify(words.length > 0 ? words : defaultShell), ...user };
  await attach({ app, operation: 'exec', parameters, peer }, ownStreams(flags), flags);
}

/** Wakes an application that sleeps, and returns its report when its instances have started. */
async function awake(first: AppReport, flags: PeerFlags): Promise<AppReport> {
  let report = first;
  if (report.sleep === 'asleep') await change(`/apps/${report.name}/start`, flags);

  for (const endMs = performance.now() + wakeMsMax; report.sleep !== undefined && performance.now() < endMs;) {
    await pause(deployPollMs);
    report = await appNamed(report.name, flags);
  }

  return report;
}

/** Prefers a ready instance of the live release. */
export function instanceIn({ name, services, instances, release }: AppReport, part: string | undefined): Instance {
  const programs = services.filter(({ kind }) => kind === 'program');
  const usual = programs.find(({ isDefaultForRuns }) => isDefaultForRuns) ?? programs[0];
  const wanted = part ?? usual?.name;

  const rankOf = (one: Instance): number => 2 * Number(one.state !== 'ready') + Number(one.release !== release);
  const running = instances.filter(({ service, state }) => service !== '' && ['ready', 'starting'].includes(state));
  const [best] = running.filter((one) => [one.service, one.id].includes(wanted!)).sort((a, b) => rankOf(a) - rankOf(b));
  if (best !== undefined) return best;

  if (programs.some((one) => one.name === wanted))
    throw new Exit(
      1,
      `No instance of ${name}.${wanted} runs now. To look at its files: selfman run ${name}.${wanted} sh`,
    );

  const others = running.map(({ id }) => id).join(', ') || 'none';
  throw new Exit(1, `${name} has no running ${wanted ?? 'program'}. Its running instances: ${others}.`);
}

function withoutDashes(words: readonly string[]): readonly string[] {
  return words[0] === '--' ? words.slice(1) : words;
}

function ownStreams({ tty }: CommandFlags): CommandStreams {
  return { input: process.stdin, output: process.stdout, terminal: tty ? LocalTerminal.find() : undefined };
}
