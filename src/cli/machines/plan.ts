import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { PeerReport } from '../../management/httpApi/index.ts';
import { commandFile, dataFolder, usedPorts } from './layout.ts';
import { type NodeArchive, type NodeSource, nodeArchive } from './nodeRelease.ts';
import type { PeerPlace } from './peerScripts.ts';
import type { Survey } from './survey.ts';

export interface SurveyedMachine {
  readonly label: string;
  readonly survey: Survey;
}

/** The system of the context. */
export interface KnownSystem {
  readonly systemId: string;
  readonly version: string;
  readonly peers: readonly Pick<PeerReport, 'name' | 'status'>[];
}

/** The software that machines get. */
export interface Software {
  readonly node: NodeSource;
  readonly version: string;
  readonly programHash: string;
}

/** The steps that a machine still needs. */
export interface MachinePlan extends PeerPlace {
  readonly packages: readonly string[];
  readonly node: NodeArchive | undefined;
  readonly needsProgram: boolean;
  readonly peer: 'create' | 'join' | 'start' | 'keep';
}

/** Returns a plan for each machine, or all reasons against the change, each as a line that names its machine. */
export function planOf(
  machines: readonly SurveyedMachine[],
  system: KnownSystem | undefined,
  software: Software,
): Result<readonly MachinePlan[], readonly string[]> {
  const systemId = system?.systemId ?? machines.map(({ survey }) => systemOf(survey)).find(Boolean);
  const plans: MachinePlan[] = [];
  const problems: string[] = [];

  for (const [index, { label, survey }] of machines.entries()) {
    const archive = nodeArchive(software.node, survey.architecture);
    const found = [
      ...(archive.ok ? [] : [archive.error]),
      ...machineProblems(survey),
      ...duplicateProblems(survey, machines.slice(0, index)),
      ...folderProblems(survey, systemId),
      ...(system === undefined || systemOf(survey) !== undefined ? [] : joinProblems(survey, system, software)),
    ];
    problems.push(...found.map((problem) => `${label}: ${problem}`));

    const role = systemId === undefined && index === 0 ? 'create' : 'join';
    if (archive.ok && found.length === 0) plans.push(machinePlan(survey, role, archive.value, software.programHash));
  }

  return problems.length === 0 ? success(plans) : failure(problems);
}

/** The id of the system of which the machine's peer is a member. */
function systemOf({ note }: Survey): string | undefined {
  return (note?.hasLeft === false && note.systemId) || undefined;
}

/** A member keeps its software: only `selfman upgrade` replaces that safely. */
function machinePlan(survey: Survey, role: 'create' | 'join', node: NodeArchive, programHash: string): MachinePlan {
  const { name, address, hasIpv6, command, missingPackages, isRunning } = survey;
  const isMember = systemOf(survey) !== undefined;
  const keepsSoftware = isMember && command !== 'missing';
  const ofMember = isRunning ? 'keep' : 'start';

  return {
    name,
    address: address!,
    hasIpv6,
    packages: missingPackages,
    node: keepsSoftware || survey.nodeHash === node.sha256 ? undefined : node,
    needsProgram: !keepsSoftware && (survey.programHash !== programHash || command === 'missing'),
    peer: isMember ? ofMember : role,
  };
}

function* machineProblems(survey: Survey): Iterable<string> {
  if (!survey.hasApt) yield 'It has no apt. Use Debian, or install Selfman there by hand.';
  if (!survey.hasSystemd) yield 'It does not run systemd. Install Selfman there by hand.';
  if (survey.address === undefined) yield 'It has no address at which other machines can reach it.';

  if (survey.command === 'other' && systemOf(survey) === undefined)
    yield `It has another installation of Selfman, which ${commandFile} would hide. Remove that first.`;

  for (const port of survey.isRunning ? [] : usedPorts.filter((one) => survey.busyPorts.includes(one)))
    yield `Port ${port} is in use, and the peer needs it. Stop the program that this shows there: ss -ltnp sport = :${port}`;
}

/** Peers with one host name count as one machine, and a login knows machines by their addresses. */
function* duplicateProblems({ name, address }: Survey, earlier: readonly SurveyedMachine[]): Iterable<string> {
  const sameAddress = earlier.find(({ survey }) => address !== undefined && survey.address === address);
  const sameName = earlier.find(({ survey }) => survey.name === name);

  if (sameAddress !== undefined)
    yield `It has the address ${address}, as ${sameAddress.label} has. Name each machine once.`;
  else if (sameName !== undefined) yield `It has the name ${name}, as ${sameName.label} has. ${renameAdvice}`;
}

const renameAdvice = 'Give it another one there: hostnamectl hostname NAME';

function* folderProblems(survey: Survey, systemId: string | undefined): Iterable<string> {
  const own = systemOf(survey);

  if (survey.note?.hasLeft) yield `${dataFolder} belongs to a peer that has left. Delete that folder, or move it away.`;
  else if (own !== undefined && own !== systemId)
    yield `${dataFolder} belongs to a peer of another system, ${own}. Use the --context of that system, or a new one.`;
}

function* joinProblems({ name, note }: Survey, system: KnownSystem, { version }: Software): Iterable<string> {
  // With a note, the peer of that name is the one of an interrupted run.
  const isTaken = system.peers.some((peer) => peer.name === name && !['left', 'dead'].includes(peer.status));
  if (isTaken && note === undefined) yield `The system has a peer ${name} on another machine. ${renameAdvice}`;

  if (system.version !== version)
    yield `It would get version ${version}, and the system runs ${system.version}. Run this with that version, or selfman upgrade first.`;
}
