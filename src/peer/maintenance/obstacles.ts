import { type CellReport, type DataReport, isRollingOut, type StreamReport } from '../../management/httpApi/index.ts';
import { dataIn, isCurrent, isOfProcess, nameOfData, type SystemSnapshot } from './systemSnapshot.ts';

/** A reason why the system cannot spare a peer. */
export interface Obstacle {
  /** `lasting`: waiting does not help. `majority`: a cell lacks another member now. `passing`: anything else. */
  readonly kind: 'lasting' | 'majority' | 'passing';
  readonly text: string;
}

/** DRAIN-1: returns nothing only if the other peers can take over all work of a peer, and go on without it. */
export function obstaclesTo(peer: string, system: SystemSnapshot): readonly Obstacle[] {
  return [
    ...system.cells.flatMap((cell) => obstacleOfCell(peer, cell) ?? []),
    ...dataIn(system).flatMap((data) => obstacleOfData(peer, data, system) ?? []),
    ...obstaclesOfInstances(peer, system),
    ...system.workflows.flatMap((one) => (one.peer === peer ? passing(`${one.title} runs on ${peer}`) : [])),
    ...system.streams.flatMap((stream) => obstacleOfStream(peer, stream) ?? []),
    ...(system.health.survives.forwarders.includes(peer)
      ? [lasting(`other peers reach each other through ${peer}`)]
      : []),
  ];
}

function obstacleOfCell(peer: string, cell: CellReport): Obstacle | undefined {
  const { members, leader, survivesFailuresNow } = cell;
  const others = members.filter((member) => !isOfProcess(member, peer));
  if (others.length === members.length) return undefined;

  const text = `cell ${cell.cell} has no majority without ${peer}`;
  if (2 * others.length <= members.length && !mayGainMajority(peer, cell))
    return lasting(`${text}, because its only copies are on ${members.join(', ')}`);

  if (survivesFailuresNow < 1) return { kind: 'majority', text: `${text}, because another member is away or behind` };
  return leader === '' ? { kind: 'majority', text: `cell ${cell.cell} has no leader` } : undefined;
}

/** In a system of two, the second peer stays a learner. */
function mayGainMajority(peer: string, { members, learners }: CellReport): boolean {
  const isOther = (member: string): boolean => !isOfProcess(member, peer);
  const processes = new Set([...members, ...learners].filter(isOther).map((member) => member.split('/')[0]));

  return learners.some(isOther) && processes.size > 1;
}

function obstacleOfData(peer: string, data: DataReport, { peerNames }: SystemSnapshot): Obstacle | undefined {
  const name = nameOfData(data);
  const isPrimary = data.primary === peer;

  // The copy of a peer that has left stays in the record until another peer takes its place.
  const copies = data.copies.filter((copy) => peerNames.includes(copy.peer));
  const others = copies.filter((copy) => copy.peer !== peer);

  if (data.restore?.state === 'running') return passing(`${name} is being restored`);
  if (!isPrimary && others.length === copies.length) return undefined;

  if (data.isPinned) return lasting(`${name} has the files of ${data.engine}, which move only while it is stopped`);
  if (isPrimary && others.length === 0 && !data.spareCopies) return lasting(`only ${peer} can hold ${name}`);
  if (data.requiresStandby && copies.length === 1 && !data.spareCopies)
    return lasting(`the writes of ${name} would wait for ${peer}, because no further peer can hold a copy`);
  if (data.state === 'unavailable' || (isPrimary && data.state !== 'ok'))
    return passing(`${name} is ${data.state}: ${data.problem}`);

  // The data keeps two current copies, if the other peers hold that many.
  const current = others.filter((copy) => isCurrent(data, copy)).length + (isPrimary ? 0 : 1);
  const late = others.find((copy) => !isCurrent(data, copy));
  return current < 2 && late
    ? passing(`the copy of ${name} on ${late.peer} is not current (${late.state})`)
    : undefined;
}

function* obstaclesOfInstances(peer: string, system: SystemSnapshot): Iterable<Obstacle> {
  for (const service of system.unplaceableWithout(peer))
    yield lasting(`no other peer has the memory and the programs to run ${service}`);

  for (const app of system.apps) {
    if (isRollingOut(app)) yield passing(`a release of ${app.name} is being rolled out`);

    if (system.restraint !== undefined && app.instances.some((instance) => instance.peer === peer))
      yield passing(`the loop instances may not move ${app.name}: ${system.restraint}`);
  }
}

function obstacleOfStream(peer: string, { name, source, state, ingest, copies }: StreamReport): Obstacle | undefined {
  const hasEncoder = state === 'live' && (source === 'listen' || source === 'srt');
  if (hasEncoder && ingest === peer) return lasting(`an encoder sends the live stream ${name} to ${peer}`);

  const isOnlyCopy = state === 'ready' && copies.length === 1 && copies[0] === peer;
  return isOnlyCopy ? lasting(`only ${peer} has the video ${name}`) : undefined;
}

function lasting(text: string): Obstacle {
  return { kind: 'lasting', text };
}

function passing(text: string): Obstacle {
  return { kind: 'passing', text };
}
