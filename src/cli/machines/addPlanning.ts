import { type DataReport, type StatusReport, version } from '../../management/httpApi/index.ts';
import { ingressPorts, peerPort } from '../../peer/server/index.ts';
import { Exit } from '../core/exit.ts';
import { nodeSourceOf } from '../maintenance/nodeOptions.ts';
import { type AddFlags, pgdgUrlOf, routesOf } from './addOptions.ts';
import { installSteps, peerSteps } from './addSteps.ts';
import { databaseNeedsOf } from './databaseNeeds.ts';
import { availabilityScript } from './installScripts.ts';
import type { ManagedSystem } from './managedSystem.ts';
import { outerAddressOf } from './outerAddress.ts';
import { packOwnProgram } from './ownPackage.ts';
import { type MachinePlan, type PackageSource, planOf, type SurveyedMachine, systemOf } from './plan.ts';
import { RemoteShell } from './remoteShell.ts';
import type { Step } from './step.ts';
import { type Survey, survey } from './survey.ts';

/** All that is to happen to one machine. */
export interface Work {
  readonly shell: RemoteShell;
  readonly machine: SurveyedMachine;
  readonly plan: MachinePlan;
  readonly installation: readonly Step[];
  readonly start: readonly Step[];
}

/** Checks the machines, and changes nothing. Throws all reasons against the change. */
export async function planWork(
  targets: readonly string[],
  flags: AddFlags,
  system: ManagedSystem,
): Promise<readonly Work[]> {
  const shells = routesOf(targets, flags).map((route) => new RemoteShell(route));
  const node = nodeSourceOf(flags);
  const pgdgUrl = pgdgUrlOf(flags);

  const { surveyed, failures } = await surveyAll(shells);
  const needsData = surveyed.every(({ found }) => systemOf(found) === undefined || found.isRunning);
  const { status, data = [] } = system.hasLogin ? await stateOf(system, failures, needsData) : {};
  const program = await packOwnProgram();

  const machines: SurveyedMachine[] = [];
  for (const { shell, found } of surveyed) {
    const needs = databaseNeedsOf(found, data, flags.postgres);
    const databases = { ...needs, source: await sourceOf(needs.packages, shell, found, pgdgUrl) };
    machines.push({
      label: shell.label,
      survey: found,
      databases,
      outerAddress: await outerAddressOf(shell.route, found),
    });
  }

  const plans = planOf(machines, status, { node, version, programHash: program.sha256, isPublic: flags.public });
  if (!plans.ok || failures.length > 0) throw refusal([...failures, ...(plans.ok ? [] : plans.error)]);

  return plans.value.map((plan, index) => {
    const shell = shells[index]!;
    const machine = machines[index]!;
    const keepsNode =
      flags.nodeChecksums !== undefined &&
      plan.node === undefined &&
      !node.checksums.includes(machine.survey.nodeHash ?? '');
    const notes = keepsNode
      ? [...plan.notes, 'It keeps its Node. selfman machine update --node-checksums replaces that.']
      : plan.notes;

    return {
      shell,
      machine,
      plan: { ...plan, notes },
      installation: [...installSteps(shell, plan, program)],
      start: peerSteps(shell, plan, system),
    };
  });
}

/** One machine at a time, because `ssh` may ask about its host key. */
async function surveyAll(shells: readonly RemoteShell[]) {
  const surveyed: { readonly shell: RemoteShell; readonly found: Survey }[] = [];
  const failures: string[] = [];

  for (const shell of shells) {
    console.log(`Checking ${shell.label} ...`);

    try {
      const found = await survey(shell);
      await shell.checkForwarding();
      surveyed.push({ shell, found });
    } catch (error) {
      failures.push(messageOf(error));
    }
  }

  return { surveyed, failures };
}

async function stateOf(
  system: ManagedSystem,
  failures: readonly string[],
  needsData: boolean,
): Promise<{ status?: StatusReport; data?: readonly DataReport[] }> {
  try {
    const status = await system.status();

    // Without a majority the data is unknown, and the command must still start a stopped member.
    return { status, data: needsData ? await system.data() : await system.data().catch(() => []) };
  } catch (error) {
    const advice = 'To create another system, give --context a new name.';
    throw refusal([...failures, `The system of the context ${system.context}: ${messageOf(error)} ${advice}`]);
  }
}

async function sourceOf(
  packages: readonly string[],
  shell: RemoteShell,
  { distribution, hasApt }: Survey,
  pgdgUrl: string | undefined,
): Promise<PackageSource> {
  const isIn = async (suite?: string) => /^available$/m.test(await shell.read(availabilityScript(packages, suite)));
  if (packages.length === 0 || !hasApt || (await isIn())) return 'own';
  if (pgdgUrl === undefined) return 'none';

  const suite = `${pgdgUrl} ${distribution.codename}-pgdg main`;
  if (await isIn(suite)) return { suite };

  const site = `${new URL(pgdgUrl).host}, in ${distribution.codename}-pgdg`;
  throw refusal([
    `${shell.label}: It cannot get ${packages.join(' and ')} from ${site}. Check that it reaches that site.`,
  ]);
}

export function refusal(problems: readonly string[]): Exit {
  return new Exit(1, [...problems, 'Nothing was changed on any machine.'].join('\n'));
}

/** `more`: further lines for the plan. */
export function printPlan(
  works: readonly Work[],
  { context, hasLogin }: ManagedSystem,
  more: readonly string[] = [],
): void {
  console.log(`\nPlan for the context ${context}:`);

  for (const { shell, plan, installation, start } of works) {
    const texts = [...installation, ...start].map(({ text }) => text);

    console.log(`  ${plan.name} (${shell.label})`);
    for (const text of texts.length > 0 ? texts : ['nothing to do']) console.log(`    ${text}`);
    for (const note of plan.notes) console.log(`    Note: ${note}`);
  }

  for (const line of more) console.log(line);
  if (!hasLogin) console.log('  this machine\n    save the login of a new admin');

  const publicPorts = ingressPorts.join(' and ');
  console.log(
    `Your firewall is not changed. Open TCP ${peerPort} between the machines, and TCP ${publicPorts} for everyone. Close all other ports but that of SSH.\n`,
  );
}

/** Throws an error that is no `Exit`, because that is a bug. */
export function messageOf(error: unknown): string {
  if (error instanceof Exit) return error.message;

  throw error;
}
