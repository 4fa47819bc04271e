import { failure, publicAddressOf, type Result, success } from '../../foundation/base/index.ts';
import type { NodeArchive, NodeSource, PeerReport } from '../../management/httpApi/index.ts';
import { nameOfDistribution } from '../../peer/health/index.ts';
import { commandFile, dataFolder, nodeArchive, usedPorts } from '../../peer/server/index.ts';
import type { DatabaseNeeds } from './databaseNeeds.ts';
import { oldestReleases } from './limits.ts';
import type { PeerPlace } from './peerScripts.ts';
import type { Survey } from './survey.ts';

export interface SurveyedMachine {
  readonly label: string;
  readonly survey: Survey;
  /** Its public address, if it is behind NAT. */
  readonly outerAddress?: string | undefined;
  readonly databases?: DatabaseNeeds & { readonly source: PackageSource };
}

/** Where apt finds packages. `suite`: in PostgreSQL's own repository. */
export type PackageSource = 'own' | 'none' | { readonly suite: string };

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
  /** Peers behind NAT announce their public addresses to each other. */
  readonly isPublic?: boolean | undefined;
}

/** The steps that a machine still needs. */
export interface MachinePlan extends PeerPlace {
  readonly packages: readonly string[];
  readonly pgdg: { readonly suite: string; readonly packages: readonly string[] } | undefined;
  readonly needsSettings: boolean;
  readonly node: NodeArchive | undefined;
  readonly needsProgram: boolean;
  readonly peer: 'create' | 'join' | 'start' | 'keep';
  /** Sentences for the operator. */
  readonly notes: readonly string[];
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

  for (const [index, machine] of machines.entries()) {
    const { label, survey } = machine;
    const archive = nodeArchive(software.node, survey.architecture);
    const found = [
      ...(archive.ok ? [] : [archive.error]),
      ...machineProblems(survey),
      ...(systemOf(survey) === undefined ? newMachineProblems(machine, software) : []),
      ...duplicateProblems(survey, machines.slice(0, index)),
      ...folderProblems(survey, systemId),
      ...(system === undefined || systemOf(survey) !== undefined ? [] : joinProblems(survey, system, software)),
    ];
    problems.push(...found.map((problem) => `${label}: ${problem}`));

    const role = systemId === undefined && index === 0 ? 'create' : 'join';
    if (archive.ok && found.length === 0) plans.push(machinePlan(machine, role, archive.value, software));
  }

  return problems.length === 0 ? success(plans) : failure(problems);
}

/** The id of the system of which the machine's peer is a member. */
export function systemOf({ note }: Survey): string | undefined {
  return (note?.hasLeft === false && note.systemId) || undefined;
}

/** A member keeps its software: only `selfman upgrade` and `machine update` replace that safely. */
function machinePlan(
  machine: SurveyedMachine,
  role: 'create' | 'join',
  node: NodeArchive,
  software: Software,
): MachinePlan {
  const { survey, outerAddress, databases } = machine;
  const { programHash, isPublic } = software;
  const { name, address, hasIpv6, command, missingPackages, isRunning } = survey;
  const isMember = systemOf(survey) !== undefined;
  const keepsSoftware = isMember && command !== 'missing';
  const ofMember = isRunning ? 'keep' : 'start';

  return {
    name,
    address: address!,
    hasIpv6,
    outerAddress,
    announcesOuter: isPublic === true && outerAddress !== undefined,
    packages: [...missingPackages, ...(databases?.source === 'own' ? databases.packages : [])],
    pgdg: typeof databases?.source === 'object' ? { ...databases.source, packages: databases.packages } : undefined,
    needsSettings: !survey.hasSettings,
    notes: [...notesOn(machine)],
    node: keepsSoftware || survey.nodeHash === node.sha256 ? undefined : node,
    needsProgram: !keepsSoftware && (survey.programHash !== programHash || command === 'missing'),
    peer: isMember ? ofMember : role,
  };
}

function* notesOn({ survey, outerAddress, databases }: SurveyedMachine): Iterable<string> {
  const { distribution } = survey;
  const isTested = distribution.id === 'debian' && ['12', '13'].includes(distribution.version);

  if (!isTested) yield `${nameOfDistribution(distribution)} is untested. Debian 13 and 12 are tested.`;
  if (outerAddress !== undefined && systemOf(survey) === undefined)
    yield `It is behind NAT, with the public address ${outerAddress}.`;
  if (databases?.foreign.length) yield foreignText(databases);
  if (databases?.source === 'none') yield unavailableText(databases, survey);
}

export function foreignText({ foreign }: DatabaseNeeds): string {
  return `It can hold no copy of ${foreign.join(', ')}, whose files are for another architecture.`;
}

function unavailableText({ packages, users }: DatabaseNeeds, { distribution }: Survey): string {
  return `${users.length === 0 ? 'It' : `To hold ${users.join(', ')} it`} needs ${packages.join(' and ')}, which the apt sources of its ${nameOfDistribution(distribution)} lack. Allow PostgreSQL's own repository with --pgdg, or add a source there that has it.`;
}

function* newMachineProblems(
  { survey, outerAddress, databases }: SurveyedMachine,
  { isPublic }: Software,
): Iterable<string> {
  const { distribution, address } = survey;

  if (Number(distribution.version || Number.NaN) < (oldestReleases[distribution.id] ?? 0))
    yield `It has ${nameOfDistribution(distribution)}, whose programs are too old. Use Debian 13.`;

  if (databases?.source === 'none') yield unavailableText(databases, survey);

  if (isPublic && outerAddress === undefined && address !== undefined && publicAddressOf(address) === undefined)
    yield 'Its public address is unknown, which --public needs. Reach it there at port 22, without a jump host.';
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
