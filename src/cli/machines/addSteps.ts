import { version } from '../../management/httpApi/index.ts';
import {
  dataFolder,
  nodeFolder,
  nodeScript,
  peerPort,
  programFolder,
  settingsScript,
} from '../../peer/server/index.ts';
import { Exit } from '../core/exit.ts';
import { contactsMax } from '../core/limits.ts';
import { packagesScript, pgdgScript, programScript } from './installScripts.ts';
import type { ManagedSystem } from './managedSystem.ts';
import type { PackedProgram } from './ownPackage.ts';
import { createScript, joinScript, probeScript, startScript } from './peerScripts.ts';
import type { MachinePlan } from './plan.ts';
import type { RemoteShell } from './remoteShell.ts';
import type { Step } from './step.ts';

/** The steps that need no other machine. */
export function* installSteps(shell: RemoteShell, plan: MachinePlan, program: PackedProgram): Iterable<Step> {
  const { packages, pgdg, needsSettings, node, needsProgram } = plan;

  if (packages.length > 0)
    yield {
      text: `install the packages ${packages.join(', ')}`,
      run: () => shell.change(packagesScript(packages)),
    };

  if (pgdg !== undefined)
    yield {
      text: `add the apt source ${new URL(pgdg.suite.split(' ')[0]!).host}, and install ${pgdg.packages.join(', ')} for the databases`,
      run: () => shell.change(pgdgScript(pgdg.suite, pgdg.packages)),
    };

  if (needsSettings)
    yield { text: 'set up needrestart, apt and systemd for a peer', run: () => shell.change(settingsScript) };

  if (node !== undefined)
    yield {
      text: `install Node ${node.version} from ${new URL(node.url).host} in ${nodeFolder}`,
      run: () => shell.change(nodeScript(node)),
    };

  if (needsProgram)
    yield {
      text: `install Selfman ${version} in ${programFolder}`,
      run: () => shell.change(programScript(program.sha256), program.bytes),
    };
}

/** The steps after which the peer runs under its unit. */
export function peerSteps(shell: RemoteShell, plan: MachinePlan, system: ManagedSystem): readonly Step[] {
  const start = `start peer ${plan.name} in ${dataFolder} with systemd`;

  switch (plan.peer) {
    case 'create':
      return [
        { text: `create a system at ${plan.address}, and ${start}`, run: () => shell.change(createScript(plan)) },
      ];
    case 'join':
      return [{ text: `join the system, and ${start}`, run: () => join(shell, plan, system) }];
    case 'start':
      return [{ text: start, run: () => shell.change(startScript(plan)) }];
    case 'keep':
      return [];
  }
}

async function join(shell: RemoteShell, plan: MachinePlan, system: ManagedSystem): Promise<void> {
  const { peers } = await system.status();
  const addresses = peers.flatMap(({ status, address }) => (status === 'alive' ? address : [])).slice(0, contactsMax);

  const isOpen = /^open$/m.test(await shell.read(probeScript(addresses)));
  if (!isOpen)
    throw new Exit(
      1,
      `${shell.label}: It cannot connect to the system at ${addresses.join(' or ')}. Open TCP port ${peerPort} between the machines, in their firewalls and in that of your provider. If that address is private, the machines need a common network, or a system that was created with --public.`,
    );

  await shell.change(joinScript(plan), `${await system.invitation()}\n`);
}
