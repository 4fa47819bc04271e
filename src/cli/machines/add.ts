import { must } from '../../foundation/base/index.ts';
import { type StatusReport, version } from '../../management/httpApi/index.ts';
import { toleranceText } from '../../peer/health/index.ts';
import { whole } from '../commands/statusWait.ts';
import { currentContext } from '../connection/storedLogin.ts';
import { healthOf } from '../connection/systemHealth.ts';
import { Exit } from '../core/exit.ts';
import { type AddFlags, nodeSourceOf, routesOf } from './addOptions.ts';
import { installSteps, peerSteps } from './addSteps.ts';
import { ingressPorts, peerPort } from './layout.ts';
import { ManagedSystem } from './managedSystem.ts';
import { packOwnProgram } from './ownPackage.ts';
import { type MachinePlan, planOf, type SurveyedMachine } from './plan.ts';
import { RemoteShell } from './remoteShell.ts';
import { runSteps, type Step } from './step.ts';
import { survey } from './survey.ts';

interface Work {
  readonly shell: RemoteShell;
  readonly plan: MachinePlan;
  readonly installation: readonly Step[];
  readonly start: readonly Step[];
}

const repeatAdvice = 'Fix the cause, and run the same command again. It continues where it has stopped.';

/** Makes machines peers of the system of the context, or of a new one. Nothing changes unless all of them qualify. */
export async function addMachines(targets: readonly string[], flags: AddFlags): Promise<void> {
  const shells = routesOf(targets, flags).map((route) => new RemoteShell(route));
  const node = nodeSourceOf(flags);
  const system = new ManagedSystem();

  const { machines, failures } = await surveyAll(shells);
  const status = system.hasLogin ? await statusOf(system, failures) : undefined;
  const program = await packOwnProgram();

  const plans = planOf(machines, status, { node, version, programHash: program.sha256 });
  if (!plans.ok || failures.length > 0) throw refusal([...failures, ...(plans.ok ? [] : plans.error)]);

  const works = plans.value.map((plan, index) => {
    const shell = shells[index]!;
    return {
      shell,
      plan,
      installation: [...installSteps(shell, plan, program)],
      start: peerSteps(shell, plan, system),
    };
  });

  printPlan(works, system);
  if (flags.check) return;

  await installAll(works);
  await startAll(works, system);
  await printResult(system);
}

/** One machine at a time, because `ssh` may ask about its host key. */
async function surveyAll(shells: readonly RemoteShell[]): Promise<{ machines: SurveyedMachine[]; failures: string[] }> {
  const machines: SurveyedMachine[] = [];
  const failures: string[] = [];

  for (const shell of shells) {
    console.log(`Checking ${shell.label} ...`);

    try {
      const found = await survey(shell);
      await shell.checkForwarding();
      machines.push({ label: shell.label, survey: found });
    } catch (error) {
      failures.push(messageOf(error));
    }
  }

  return { machines, failures };
}

async function statusOf(system: ManagedSystem, failures: readonly string[]): Promise<StatusReport> {
  try {
    return await system.status();
  } catch (error) {
    const advice = 'To create another system, give --context a new name.';
    throw refusal([...failures, `The system of the context ${system.context}: ${messageOf(error)} ${advice}`]);
  }
}

function refusal(problems: readonly string[]): Exit {
  return new Exit(1, [...problems, 'Nothing was changed on any machine.'].join('\n'));
}

function printPlan(works: readonly Work[], { context, hasLogin }: ManagedSystem): void {
  console.log(`\nPlan for the context ${context}:`);

  for (const { shell, plan, installation, start } of works) {
    const texts = [...installation, ...start].map(({ text }) => text);

    console.log(`  ${plan.name} (${shell.label})`);
    for (const text of texts.length > 0 ? texts : ['nothing to do']) console.log(`    ${text}`);
  }

  if (!hasLogin) console.log('  this machine\n    save the login of a new admin');

  const publicPorts = ingressPorts.join(' and ');
  console.log(
    `Your firewall is not changed. Open TCP ${peerPort} between the machines, and TCP ${publicPorts} for everyone. Close all other ports but that of SSH.\n`,
  );
}

/** A failure on one machine lets the others finish, so that the next run has less to do. */
async function installAll(works: readonly Work[]): Promise<void> {
  const outcomes = await Promise.allSettled(works.map(({ plan, installation }) => runSteps(plan.name, installation)));
  const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? messageOf(outcome.reason) : []));

  if (failures.length > 0) throw new Exit(1, [...failures, repeatAdvice].join('\n'));
}

/** Members go first: an invitation needs a login, and a new user needs a majority of them. */
async function startAll(works: readonly Work[], system: ManagedSystem): Promise<void> {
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
  const { http } = must((await survey(shell)).note, 'a peer that serves has a note');
  if (system.hasLogin) return system.addRoute(http, shell.route);

  const { user, file } = await system.logIn(shell, http);
  console.log(`The login of the new admin ${user} is in ${file}.`);
}

async function printResult({ flags, context }: ManagedSystem): Promise<void> {
  const status = await whole(flags, '/status');
  const { survives } = await healthOf(status);
  const names = status.peers.flatMap((peer) => (peer.status === 'alive' ? peer.name : [])).sort();
  const option = context === currentContext() ? '' : ` --context ${context}`;

  console.log(`\nThe system runs on ${names.join(', ')}, and survives now: ${toleranceText(survives)}.`);
  console.log(`Commands reach it through SSH. In the folder of an application, run: selfman deploy${option}`);
}

/** Throws an error that is no `Exit`, because that is a bug. */
function messageOf(error: unknown): string {
  if (error instanceof Exit) return error.message;

  throw error;
}
