import { setTimeout as pause } from 'node:timers/promises';
import type { AppReport } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { delayShownMs, deployMsMax, deployPollMs, peersFollowMs } from '../core/limits.ts';
import { changeApp } from './apps.ts';
import { setPaused } from './pause.ts';
import { parseAppName } from './serviceName.ts';

/** Stops an application, and returns when its instances and jobs have ended, so that it writes no more data. */
export async function stopApp(name: string, flags: PeerFlags): Promise<void> {
  const { app: appName, part } = parseAppName(name);
  await (part === undefined ? changeApp('stop', name, flags) : setPaused(name, true, flags));

  const reader = new PatientReader(flags, `The stop of ${name}`);
  const beganMs = performance.now();
  let busyMs = beganMs;
  let said: string | undefined;

  // An instance that has just started is not in the reports yet.
  for (; performance.now() - busyMs < peersFollowMs; await pause(deployPollMs)) {
    const app = (await reader.read<readonly AppReport[]>('/apps')).find((one) => one.name === appName);
    if (app === undefined) throw new Exit(1, `${name} was removed meanwhile.`);
    if (!isStoppedIn(app, part)) throw new Exit(1, `${name} was started again meanwhile.`);

    const running = runningIn(app, part).join(', ');
    if (running === '') continue;

    busyMs = performance.now();
    if (busyMs - beganMs > deployMsMax)
      throw new Exit(1, `${name} has not stopped after ${deployMsMax / 60_000} minutes. Still running: ${running}.`);

    if (busyMs - beganMs > delayShownMs && running !== said) {
      console.log(`Waiting for the end of ${running}. Ctrl-C ends only the waiting.`);
      said = running;
    }
  }

  console.log(`${name} is stopped.`);
}

export async function startApp(name: string, flags: PeerFlags): Promise<void> {
  await (parseAppName(name).part === undefined ? changeApp('start', name, flags) : setPaused(name, false, flags));
}

function isStoppedIn({ isStopped, services }: AppReport, service: string | undefined): boolean {
  return isStopped || services.some(({ name, isPaused }) => name === service && isPaused);
}

function runningIn({ instances, runs }: AppReport, service: string | undefined): readonly string[] {
  const running = [
    ...instances.filter((one) => one.state !== 'ended' && one.service === (service ?? one.service)),
    ...runs.filter(({ state }) => service === undefined && (state === 'placed' || state === 'begun')),
  ];

  return running.map(({ id, peer }) => `${id} on ${peer}`);
}
