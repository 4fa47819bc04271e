import { allCells, type PeerReport, type StatusReport } from '../../management/httpApi/index.ts';
import { dataFolder, installFolder } from '../../peer/server/index.ts';
import { Exit } from '../core/exit.ts';
import { drain } from '../maintenance/drain.ts';
import { leave } from '../maintenance/leave.ts';
import { removePackagesScript } from './installScripts.ts';
import { ManagedSystem } from './managedSystem.ts';
import { deleteDataScript, uninstallScript } from './peerScripts.ts';
import { RemoteShell } from './remoteShell.ts';
import { heirsOf, removalObstacle } from './removalObstacle.ts';
import { runSteps, type Step } from './step.ts';
import { type Survey, survey } from './survey.ts';

interface RemoveFlags {
  readonly deleteData?: boolean;
  readonly removePackages?: boolean;
}

/** Takes a machine out of its system, and removes its unit. An interrupted run completes when it is repeated. */
export async function removeMachine(name: string, flags: RemoveFlags): Promise<void> {
  const system = new ManagedSystem();
  if (!system.hasLogin) throw refusal(`This machine has no login for the context ${system.context}.`);

  const status = await system.status();
  const peer = peerNamed(name, status);
  const shell = shellOf(peer, system);

  const machine = await survey(shell).catch((error: Error) => {
    throw refusal(`${error.message}\nIf the machine is lost for good, run: selfman expel ${name}`);
  });
  if (!hasLeft(peer, machine, status)) await takeOut(peer, status, system);

  await runSteps(name, [...cleanUpSteps(shell, name, flags)]);

  const others = status.peers.filter((one) => one.name !== name && one.status === 'alive');
  system.removeContact(
    peer.http,
    others.map(({ http }) => http),
  );

  console.log(`Machine ${name} is removed from the system.`);
  if (!flags.deleteData) console.log(`Its data and the keys of the system stay in ${dataFolder}.`);
  if (!flags.removePackages) console.log(`Its packages and ${installFolder} stay.`);
}

function peerNamed(name: string, { peers }: StatusReport): PeerReport {
  const peer = peers.find((one) => one.name === name && !one.isReplaced);
  if (peer !== undefined) return peer;

  const names = peers.flatMap((one) => (one.status === 'left' ? [] : one.name));
  throw new Exit(2, `There is no machine ${name}. Choose from ${names.sort().join(', ')}.`);
}

function shellOf({ name, http, status }: PeerReport, system: ManagedSystem): RemoteShell {
  const route = system.routeTo(http);
  if (route !== undefined) return new RemoteShell(route);

  if (status === 'left') throw refusal(`Peer ${name} has left already.`);
  throw refusal(`This login does not know how SSH reaches ${name}. Tell it with: selfman machine add USER@HOST`);
}

/** Throws if the machine has another peer by now, whose unit and data must stay. */
function hasLeft(peer: PeerReport, { note }: Survey, { systemId }: StatusReport): boolean {
  const isGone = peer.status === 'left' || peer.isExpelled === true;
  const isOwn = note === undefined ? isGone : note.name === peer.name && note.systemId === systemId;
  if (!isOwn) throw refusal(`${dataFolder} of that machine is not the folder of peer ${peer.name}.`);

  return isGone || note?.hasLeft === true;
}

export async function takeOut(peer: PeerReport, status: StatusReport, { flags }: ManagedSystem): Promise<void> {
  const { name, http } = peer;
  if (peer.status === 'dead' || peer.status === 'suspected')
    throw refusal(
      `Peer ${name} does not answer, so it cannot hand over its data. Start it, or run: selfman expel ${name}`,
    );

  const obstacle = removalObstacle(name, status.peers, allCells(status));
  if (obstacle !== undefined) throw refusal(obstacle);

  // With two peers each cell has one member, so a drain would refuse. Leaving moves that vote.
  const mustDrain = peer.status === 'alive' && heirsOf(name, status.peers).length > 1;
  if (mustDrain) await drain(name, flags);

  try {
    await leave(name, { ...flags, http });
  } catch (error) {
    if (mustDrain) await drain(name, { ...flags, undo: true }).catch(({ message }: Error) => console.error(message));
    throw error;
  }
}

function* cleanUpSteps(shell: RemoteShell, name: string, { deleteData, removePackages }: RemoveFlags): Iterable<Step> {
  yield { text: 'remove the unit', run: () => shell.change(uninstallScript(name)) };

  if (deleteData) yield { text: `delete ${dataFolder}`, run: () => shell.change(deleteDataScript) };

  if (removePackages)
    yield {
      text: `remove ${installFolder}, and the added packages that no other package needs`,
      run: () => shell.change(removePackagesScript),
    };
}

function refusal(reason: string): Exit {
  return new Exit(1, `${reason}\nNothing was changed.`);
}
