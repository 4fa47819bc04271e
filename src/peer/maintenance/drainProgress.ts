import type { AppReport } from '../../management/httpApi/index.ts';
import { successorRestartsMax } from './limits.ts';
import { dataIn, isOfProcess, nameOfData, type SystemSnapshot } from './systemSnapshot.ts';

type Instance = AppReport['instances'][number];

/** DRAIN-2: yields what a peer still has to hand over. `before`: the system at the start of its drain. */
export function* remainingOn(peer: string, before: SystemSnapshot, now: SystemSnapshot): Iterable<string> {
  for (const { name, instances, runs, leavingLayers = [] } of now.apps) {
    for (const { service, problem } of leavingLayers.filter((one) => one.peer === peer))
      yield `the files of ${name}.${service} are being copied from ${peer}${problem === undefined ? '' : `: ${problem}`}`;

    for (const { id } of instances.filter((one) => one.peer === peer && one.state !== 'ended'))
      yield `the instance ${id} of ${name} still runs on ${peer}`;

    for (const { id } of runs.filter((one) => one.peer === peer && one.state === 'begun'))
      yield `the command ${id} of ${name} still runs on ${peer}`;
  }

  for (const { name } of weakenedServices(peer, before, now)) yield `${name} is not ready on another peer`;

  for (const data of dataIn(now))
    if (data.primary === peer || data.standby === peer) yield `${nameOfData(data)} still depends on ${peer}`;

  if (now.cells.some(({ leader }) => isOfProcess(leader, peer))) yield `${peer} still leads cells`;

  const { resolved = [], problem } = now.dns ?? {};
  if (resolved.includes(peer))
    yield `DNS still leads visitors to ${peer}${problem === undefined ? '' : `: ${problem}`}`;
}

/** Returns the problem of a service that worked on a peer, and keeps crashing where it has moved, or cannot move. */
export function crashedSuccessorIn(peer: string, before: SystemSnapshot, now: SystemSnapshot): string | undefined {
  for (const { name, successors } of weakenedServices(peer, before, now)) {
    const crashed = successors.find(({ state, restarts }) => state !== 'ready' && restarts >= successorRestartsMax);
    if (crashed !== undefined) return `${name} does not run on ${crashed.peer}: ${crashed.problem}`;
  }

  for (const { name, leavingLayers = [] } of now.apps) {
    const failed = leavingLayers.find((one) => one.peer === peer && one.hasFailed);
    if (failed !== undefined) return `the files of ${name}.${failed.service} cannot be copied: ${failed.problem}`;
  }

  return undefined;
}

/** Yields the services that the peer has served, and that have not got their ready instances back. */
function* weakenedServices(
  peer: string,
  before: SystemSnapshot,
  now: SystemSnapshot,
): Iterable<{ readonly name: string; readonly successors: readonly Instance[] }> {
  const isReady = ({ state }: Instance): boolean => state === 'ready';

  for (const app of now.apps) {
    const earlier = before.apps.find(({ name }) => name === app.name)?.instances ?? [];

    for (const { name, wanted } of app.services) {
      const served = earlier.filter((one) => one.service === name && isReady(one));
      if (served.every((one) => one.peer !== peer)) continue;

      const elsewhere = app.instances.filter((one) => one.service === name && one.peer !== peer);
      if (elsewhere.filter(isReady).length >= Math.min(wanted, served.length)) continue;

      const successors = elsewhere.filter(({ id }) => earlier.every((one) => one.id !== id));
      yield { name: `${app.name}.${name}`, successors };
    }
  }
}
