import type { PeerReport } from '../../management/httpApi/index.ts';
import { isGoneForGood, sparingMachinesMin } from '../../peer/maintenance/index.ts';
import { expel } from '../access/expel.ts';
import { whole } from '../commands/statusWait.ts';
import { Exit } from '../core/exit.ts';
import { installAll, printResult, startAll, testAll } from './add.ts';
import type { AddFlags } from './addOptions.ts';
import { messageOf, planWork, printPlan, refusal, type Work } from './addPlanning.ts';
import { ManagedSystem } from './managedSystem.ts';
import { uninstallScript } from './peerScripts.ts';
import { foreignText, systemOf } from './plan.ts';
import { RemoteShell } from './remoteShell.ts';
import { takeOut } from './remove.ts';
import { replacementObstacle } from './replacementObstacle.ts';
import { runSteps } from './step.ts';
import { survey } from './survey.ts';

/** Puts a new machine in the place of a living or dead one. An interrupted run completes when it is repeated. */
export async function replaceMachine(name: string, target: string, flags: AddFlags): Promise<void> {
  const system = new ManagedSystem();
  if (!system.hasLogin) throw refusal([`This machine has no login for the context ${system.context}.`]);

  const { peers } = await system.status();
  const named = peers.filter((peer) => peer.name === name);
  if (named.length === 0) {
    const names = peers.flatMap((one) => (isGoneForGood(one) ? [] : one.name));
    throw new Exit(2, `There is no machine ${name}. Choose from ${names.sort().join(', ')}.`);
  }

  const data = await system.data();
  const [work] = (await planWork([target], flags, system)) as [Work];
  const old = oldPeerAmong(named, work);
  const { databases } = work.machine;
  const obstacle = databases?.foreign.length ? `${work.shell.label}: ${foreignText(databases)}` : undefined;
  const refused =
    obstacle ?? (isGoneForGood(old) ? undefined : (shrinkageOf(old, work, peers) ?? replacementObstacle(old, data)));
  if (refused !== undefined) throw refusal([refused]);

  printPlan([work], system, [`  ${name} (the old machine)`, `    ${stepTextOf(old)}`]);
  if (flags.check) return;

  await installAll([work]);
  await expelIfDead(old, system);
  await startAll([work], system);
  await testAll([work], system, { needsVolumes: data.some(({ isVolume }) => isVolume) });
  await retire(old, work, system);

  await printResult(system);
  printAdvice(old, work);
}

/** The new machine may have the name of a dead one. After an interruption, both are known under it. */
function oldPeerAmong(named: readonly PeerReport[], { machine, shell }: Work): PeerReport {
  const isNew = ({ name, isReplaced, isExpelled, status }: PeerReport): boolean =>
    systemOf(machine.survey) !== undefined &&
    name === machine.survey.name &&
    !isReplaced &&
    !isExpelled &&
    status !== 'left';
  const others = named.filter((peer) => !isNew(peer));

  const old = others.find((peer) => !isGoneForGood(peer)) ?? others[0];
  if (old === undefined)
    throw refusal([`${shell.label} is the machine of ${machine.survey.name} itself. Name a new one.`]);
  return old;
}

/** A member may be the new machine of an interrupted run, but then the system has one machine too many. */
function shrinkageOf(old: PeerReport, { plan }: Work, peers: readonly PeerReport[]): string | undefined {
  const members = peers.filter((peer) => !isGoneForGood(peer));
  const isMember = members.some(({ id, name }) => id !== old.id && name === plan.name);
  if (!isMember || members.length !== sparingMachinesMin) return undefined;

  return `${plan.name} is a member already, so two machines would remain, which tolerate no failure. Name a new server. If two are enough, run: selfman machine remove ${old.name}`;
}

function stepTextOf(old: PeerReport): string {
  if (isGoneForGood(old)) return 'it is out of the system already';

  return old.status === 'dead'
    ? 'expel it for good, because it is dead, and copy its data from the others'
    : 'when the new one has passed its self-test: move its work and its data to the others, and remove its unit';
}

/** It goes first, because the new peer may take its name. The installation took a while, so it is checked again. */
async function expelIfDead(old: PeerReport, system: ManagedSystem): Promise<void> {
  if (old.status !== 'dead' || isGoneForGood(old)) return;

  const now = (await system.status()).peers.find(({ id }) => id === old.id);
  if (now?.status !== 'dead')
    throw new Exit(1, `Peer ${old.name} has returned. To replace it all the same, run this again.`);

  await expel(old.name, system.flags);
}

async function retire(old: PeerReport, { plan }: Work, system: ManagedSystem): Promise<void> {
  if (!isGoneForGood(old) && old.status !== 'dead') {
    await whole(system.flags, '/status');

    const status = await system.status();
    await takeOut(status.peers.find(({ id }) => id === old.id) ?? old, status, system).catch((error: unknown) => {
      const cause = messageOf(error).replace('\nNothing was changed.', '');
      throw new Exit(
        1,
        `${cause}\n${plan.name} has joined, and ${old.name} is still a member. Fix the cause, and run the same command again.`,
      );
    });
  }

  const others = (await system.status()).peers.flatMap(({ id, status, http }) =>
    id !== old.id && status === 'alive' ? http : [],
  );

  // A server that was installed anew has the address of the old one.
  if (others.includes(old.http)) return;

  system.removeContact(old.http, others);
  if (old.status !== 'dead') await removeUnit(old, system);
}

/** A peer that has left does not start again, so a machine that SSH cannot reach does no harm. */
async function removeUnit({ name, http }: PeerReport, system: ManagedSystem): Promise<void> {
  const route = system.routeTo(http);
  if (route === undefined) return;

  const shell = new RemoteShell(route);
  const run = async (): Promise<void> => {
    const { note } = await survey(shell);
    if (note?.name === name && note.hasLeft) await shell.change(uninstallScript(name));
  };
  await runSteps(name, [{ text: 'remove the unit', run }]).catch((error: unknown) => console.error(messageOf(error)));
}

function printAdvice(old: PeerReport, { plan }: Work): void {
  console.log(
    `${plan.name} has replaced the old machine of ${old.name}. Unless Selfman manages your DNS records, put its address there.`,
  );
  console.log(
    old.status === 'dead'
      ? 'The old disk has the keys of the system. If it is not wiped, run on a server: selfman ca rotate'
      : `The old disk has your data and the keys of the system. To delete them: selfman machine remove ${old.name} --delete-data`,
  );
}
