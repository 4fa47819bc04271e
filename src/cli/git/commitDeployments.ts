import { setTimeout as pause } from 'node:timers/promises';
import {
  type CommitDeployment,
  type SourceReport,
  shortHashOf,
  textOfDeployment,
} from '../../management/httpApi/index.ts';
import { followRollout } from '../apps/rollout.ts';
import { sendChange } from '../connection/changeRequest.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { delayShownMs, deployPollMs, requestWaitMsMax } from '../core/limits.ts';
import { withoutPointQuery } from '../core/withoutPoint.ts';
import { obstacleLines, readSource } from './sourceStatus.ts';

interface RedeployFlags extends PeerFlags {
  readonly pull?: number;
  readonly dropVariables?: boolean;
  readonly leaveData?: boolean;
  readonly withoutPoint?: boolean;
}

export async function redeploy(
  name: string,
  { pull, dropVariables, leaveData, withoutPoint, ...flags }: RedeployFlags,
): Promise<void> {
  const query = new URLSearchParams({
    ...(pull !== undefined && { pull: String(pull) }),
    ...(dropVariables && { 'drop-variables': '' }),
    ...(leaveData && { 'leave-data': '' }),
    ...withoutPointQuery({ withoutPoint }),
  });

  await sendChange(`/sources/${encodeURIComponent(name)}/deploy?${query}`, flags);
  await followDeployment(name, pull, flags);
}

export async function showLog(name: string, given: string | undefined, flags: PeerFlags): Promise<void> {
  if (given !== undefined && !/^\d{1,15}$/.test(given))
    throw new Exit(2, `Invalid number: ${given}. selfman git status ${name} lists the deployments.`);

  const report = await readSource(name, new PatientReader(flags));
  const number = given === undefined ? report.deployments.at(-1)?.number : Number(given);
  if (number === undefined) throw new Exit(1, `${name} has no deployment yet.`);

  process.stdout.write(await readLog(name, number, flags));

  const found = deploymentIn(report, number);
  if (found === undefined) return;

  const { app, deployment } = found;
  console.log(`${shortHashOf(deployment.commit.hash)}: ${textOfDeployment(deployment)}.`);
  if (deployment.state === 'failed' && deployment.release !== undefined)
    console.log(`The output of v${deployment.release}: selfman logs ${app}`);
}

/** Prints the output of the deployment that was just requested, and ends when it serves. Throws if it does not. */
export async function followDeployment(name: string, pull: number | undefined, flags: PeerFlags): Promise<void> {
  setInterruptNote(`The deployment goes on. selfman git status ${name} shows it.`);

  const reader = new PatientReader(flags, 'The deployment');
  const number = await untilBegun(name, pull, reader);
  let shown = '';

  for (; ; await pause(deployPollMs)) {
    const report = await readSource(name, reader);
    const found = deploymentIn(report, number);
    if (found === undefined) throw new Exit(1, `A later deployment has replaced it. See selfman git status ${name}`);

    const log = await readLog(name, number, flags).catch(() => shown);
    process.stdout.write(newOutputIn(log, shown));
    shown = log;

    const { app, deployment } = found;
    if (deployment.release !== undefined) return followRollout(app, deployment.release, flags);
    if (deployment.state !== 'building') throw new Exit(1, endTextOf(name, deployment));
    if (report.problem !== undefined && deployment.problem !== undefined) throw waitingError(report);
  }
}

/** Returns its number. */
async function untilBegun(name: string, pull: number | undefined, reader: PatientReader): Promise<number> {
  const beganMs = performance.now();

  for (let hasWarned = false; ; await pause(deployPollMs)) {
    const report = await readSource(name, reader);
    const ofPull = report.pullRequests.find(({ number }) => number === pull);
    if (pull !== undefined && ofPull === undefined) throw new Exit(1, `Pull request ${pull} is closed.`);

    const last = ofPull === undefined ? report.deployments.at(-1) : ofPull.deployment;
    if (!(ofPull ?? report).isRequested && last !== undefined) return last.number;

    const taken = report.pullRequests.filter(({ hasPlace }) => hasPlace).length;
    if (ofPull?.hasPlace === false && taken >= report.previewsMax!)
      throw new Exit(
        3,
        `All places for previews are taken, so pull request ${pull} waits. To add one: selfman git follow ${name} --previews ${taken + 1}`,
      );

    const waitedMs = performance.now() - beganMs;
    const isStuck = report.problem !== undefined && waitedMs > delayShownMs;
    if (isStuck || waitedMs > requestWaitMsMax) throw waitingError(report);

    if (waitedMs > delayShownMs && !hasWarned) console.log('Waiting for other deployments.');
    hasWarned ||= waitedMs > delayShownMs;
  }
}

function waitingError(report: SourceReport): Exit {
  const advice = `The deployment waits, and goes on by itself. selfman git status ${report.app} shows it.`;

  return new Exit(3, [...obstacleLines(report), advice].join('\n'));
}

function endTextOf(name: string, { state, commit, problem }: CommitDeployment): string {
  const outcome = state === 'failed' ? 'has failed' : `was cancelled: ${problem}`;

  return `The deployment of ${shortHashOf(commit.hash)} ${outcome}. The next push is deployed. To try this commit again: selfman git deploy ${name}`;
}

function deploymentIn(
  { app, deployments, pullRequests }: SourceReport,
  number: number,
): { readonly app: string; readonly deployment: CommitDeployment } | undefined {
  const all = [...deployments.map((deployment) => ({ app, deployment })), ...pullRequests];
  const found = all.find(({ deployment }) => deployment?.number === number);

  return found && { app: found.app, deployment: found.deployment! };
}

async function readLog(name: string, number: number, flags: PeerFlags): Promise<string> {
  const path = `/sources/${encodeURIComponent(name)}/log?deployment=${number}`;

  return (await fetchText(path, flags, 'GET', undefined, deployKeyIn(flags.data))).text();
}

/** Returns the part of a log that follows what was shown. A long log loses its first lines, and a new try all. */
export function newOutputIn(log: string, shown: string): string {
  for (let start = 0; start < shown.length; start = shown.indexOf('\n', start) + 1 || shown.length)
    if (log.startsWith(shown.slice(start))) return log.slice(shown.length - start);

  return log;
}
