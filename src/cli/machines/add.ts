import { formatAddress, isLoopback, must, splitAddress } from '../../foundation/base/index.ts';
import { problemsIn } from '../../management/httpApi/index.ts';
import { toleranceText } from '../../peer/health/index.ts';
import { whole } from '../commands/statusWait.ts';
import { currentContext } from '../connection/storedLogin.ts';
import { healthOf } from '../connection/systemHealth.ts';
import { Exit } from '../core/exit.ts';
import { printChecks, runChecks } from '../maintenance/machineCheck.ts';
import type { AddFlags } from './addOptions.ts';
import { messageOf, planWork, printPlan, type Work } from './addPlanning.ts';
import { type CertificateFlags, certificateStep } from './certificateStep.ts';
import { ManagedSystem } from './managedSystem.ts';
import type { RemoteShell } from './remoteShell.ts';
import { runSteps } from './step.ts';
import { survey } from './survey.ts';

const repeatAdvice = 'Fix the cause, and run the same command again. It continues where it has stopped.';

/** Makes machines peers of the system of the context, or of a new one. Nothing changes unless all of them qualify. */
export async function addMachines(targets: readonly string[], flags: AddFlags & CertificateFlags): Promise<void> {
  const system = new ManagedSystem();
  const works = await planWork(targets, flags, system);
  const certificates = await certificateStep(system, flags);

  printPlan(works, system, certificates && ['  the system', `    ${certificates.text}`]);
  if (flags.check) return;

  await installAll(works);
  await startAll(works, system);
  await whole(system.flags, '/status');
  await certificates?.run();
  await testAll(works, system);
  await printResult(system);

  const option = system.context === currentContext() ? '' : ` --context ${system.context}`;
  console.log(`Commands reach it through SSH. In the folder of an application, run: selfman deploy${option}`);
}

/** A machine without volumes copies its folders file by file, so that fails only if the system `needsVolumes`. */
export async function testAll(
  works: readonly Work[],
  { flags }: ManagedSystem,
  { needsVolumes = false } = {},
): Promise<void> {
  console.log('\nTesting the machines ...');
  const checked = await runChecks(
    works.map(({ plan }) => plan.name),
    flags,
  );
  printChecks(checked);

  // A member may run a version without the test.
  const isNew = (name: string): boolean => works.some(({ plan }) => plan.name === name && plan.peer !== 'keep');
  const failed = checked.filter(({ name, results }) =>
    results === undefined ? isNew(name) : problemsIn(results).some(({ kind }) => kind !== 'volume' || needsVolumes),
  );
  if (failed.length === 0) return;

  const names = failed.map(({ name }) => name).join(', ');
  throw new Exit(
    1,
    `The self-test has failed on ${names}. Those peers have joined, but get no such work.\n${repeatAdvice}`,
  );
}

/** A failure on one machine lets the others finish, so that the next run has less to do. */
export async function installAll(works: readonly Work[]): Promise<void> {
  const outcomes = await Promise.allSettled(works.map(({ plan, installation }) => runSteps(plan.name, installation)));
  const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? messageOf(outcome.reason) : []));

  if (failures.length > 0) throw new Exit(1, [...failures, repeatAdvice].join('\n'));
}

/** Members go first: an invitation needs a login, and a new user needs a majority of them. */
export async function startAll(works: readonly Work[], system: ManagedSystem): Promise<void> {
  const members = works.filter(({ plan }) => plan.peer !== 'join');
  const joiners = works.filter(({ plan }) => plan.peer === 'join');

  try {
    await Promise.all(members.map(({ plan, start }) => runSteps(plan.name, start)));
    for (const { shell } of members) await saveAccess(shell, system);

    for (const { shell, plan, start } of joiners) {
      await runSteps(plan.name, start);
      await saveAccess(shell, system);
    }
  } catch (error) {
    throw new Exit(1, `${messageOf(error)}\n${repeatAdvice}`);
  }
}

async function saveAccess(shell: RemoteShell, system: ManagedSystem): Promise<void> {
  const note = must((await survey(shell)).note, 'a peer that serves has a note');
  const local = splitAddress(note.http);
  const isAnnounced = isLoopback(local.host) && note.options?.advertise !== undefined;
  const http = isAnnounced ? formatAddress({ ...local, host: splitAddress(note.address).host }) : note.http;
  const route = isAnnounced ? { ...shell.route, innerHost: local.host } : shell.route;
  if (system.hasLogin) return system.addRoute(http, route);

  const { user, file } = await system.logIn(shell, http, route);
  console.log(`The login of the new admin ${user} is in ${file}.`);
}

export async function printResult({ flags }: ManagedSystem): Promise<void> {
  const status = await whole(flags, '/status');
  const { survives } = await healthOf(status);
  const names = status.peers.flatMap((peer) => (peer.status === 'alive' ? peer.name : [])).sort();

  console.log(`\nThe system runs on ${names.join(', ')}, and survives now: ${toleranceText(survives)}.`);
}
