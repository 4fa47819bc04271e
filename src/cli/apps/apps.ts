import { spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import type { LogFilter } from '../../management/httpApi/client/index.ts';
import type { AppReport, Changed } from '../../management/httpApi/index.ts';
import { sendChange } from '../connection/changeRequest.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { logLinesDefault, logPollMs } from '../core/limits.ts';
import { addressesOf, noIngressText } from './appAddress.ts';
import { AppLogs, sinceMsOf } from './appLogs.ts';
import { followRollout, newerSecretsText, waitingText } from './rollout.ts';
import { parseAppName } from './serviceName.ts';

const done = { start: 'starts', stop: 'stops', restart: 'restarts, one instance after the other' } as const;

/** Sends a change to the system, and returns what came of it. */
export function change(
  path: string,
  flags: PeerFlags,
  body?: string,
  method: 'POST' | 'DELETE' = 'POST',
): Promise<Changed> {
  return sendChange<Changed>(path, flags, { method, body });
}

export async function changeApp(what: keyof typeof done, name: string, flags: PeerFlags): Promise<void> {
  await change(`/apps/${name}/${what}`, flags);
  console.log(`${name} ${done[what]}.`);
}

/** Back to an earlier release. */
export async function rollback(name: string, { to, ...flags }: PeerFlags & { readonly to?: string }): Promise<void> {
  const query = to === undefined ? '' : `?to=${to.replace(/^v/, '')}`;
  const changed = await change(`/apps/${name}/rollback${query}`, flags);
  const { waitingRelease, release = waitingRelease ?? 0, opened = [], dropped, changedSecrets, newerSecrets } = changed;
  if (dropped !== undefined) console.log(`Warning: with v${release} ${name} no longer serves ${dropped.join(', ')}.`);
  for (const service of opened)
    console.error(`Warning: v${release} has no basic_auth for ${service}, so everyone will reach that service.`);

  for (const service of changed.keptPasswords ?? [])
    console.log(`${service} keeps its password. A deployment without basic_auth removes it.`);

  if (changed.keptSecrets !== undefined)
    console.log(`v${release} is a copy of the earlier release with the present ${changed.keptSecrets.join(', ')}.`);
  if (changedSecrets !== undefined)
    console.log(`Warning: v${release} has other values of ${changedSecrets.join(', ')}, or none.`);
  if (newerSecrets !== undefined) console.log(newerSecretsText(name, newerSecrets));
  for (const { service, major } of changed.keptVersions ?? [])
    console.log(
      `${service} stays PostgreSQL ${major}. Only a restore point brings another version: selfman points ${name}`,
    );

  if (waitingRelease === undefined) await followRollout(name, release, flags);
  else console.log(waitingText(name, waitingRelease));
}

export async function appNamed(name: string, flags: PeerFlags): Promise<AppReport> {
  const app = (await fetchJson<readonly AppReport[]>('/apps', flags)).find((one) => one.name === name);
  if (app === undefined) throw new Exit(1, `There is no application ${name}. selfman apps lists them.`);
  return app;
}

/** Shows what the instances and runs of an application have printed, or those of one service or job. */
export async function logs(
  target: string,
  separatePart: string | undefined,
  {
    follow,
    lines,
    since,
    grep,
    request,
    ...flags
  }: PeerFlags & LogFilter & { readonly follow?: boolean; readonly lines?: number; readonly since?: string },
): Promise<void> {
  const { app: name, part } = parseAppName(target, separatePart);
  const byDefault = (since ?? request) !== undefined ? Number.POSITIVE_INFINITY : follow ? 0 : logLinesDefault;
  const sinceMs = since === undefined ? 0 : sinceMsOf(since, Date.now());
  const all = new AppLogs(name, part, { lines: lines ?? byDefault, sinceMs, grep, request }, flags);
  let shown = 0;
  const hasLogs = await all.poll((line) => {
    shown++;
    console.log(line);
  });

  // Logs stay for some time after their application was removed.
  if (!hasLogs) await appNamed(name, flags);
  if (!hasLogs && !follow && part !== undefined) throw new Exit(1, `${name} has no logs of ${part}.`);
  if (shown === 0 && !follow && request !== undefined)
    throw new Exit(1, `The logs of ${name} have no request ${request}.`);

  while (follow) {
    await pause(logPollMs);
    await all.poll(console.log);
  }
}

/** Opens an application or one of its services in the browser, where there is one. */
export async function open(name: string, flags: PeerFlags): Promise<void> {
  const { app, part } = parseAppName(name);
  const report = await appNamed(app, flags);
  const service = report.services.find((one) => one.name === part && one.path !== '');
  if (part !== undefined && service === undefined)
    throw new Exit(1, `${app} has no public service ${part}. selfman apps ${app} lists its services.`);

  const addresses = await addressesOf(service ? { ...report, services: [service] } : report, flags, service?.path);
  if (addresses.length === 0) throw new Exit(1, noIngressText);
  console.log(addresses.join('\n'));
  const program = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const browser = spawn(program, addresses.slice(-1), { stdio: 'ignore', detached: true });
  browser.on('error', () => undefined).unref();
}
