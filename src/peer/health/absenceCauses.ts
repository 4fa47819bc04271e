/** Finds the absent peers that explain a condition. In doubt none does, so that no other problem is hidden. */
import {
  type AppReport,
  type CellReport,
  type Condition,
  type DataReport,
  type PeerReport,
  unavailableCells,
} from '../../management/httpApi/index.ts';
import type { Observation } from './observation.ts';
import { cellsLackingCopies, cellsWithoutLeader } from './rows/cells.ts';
import { currentCopies, dataOf } from './rows/data.ts';
import { isExpected } from './rows/peers.ts';

interface Case {
  readonly observation: Observation;
  /** The names of the absent peers. */
  readonly absent: readonly string[];
  /** The parts that the subject of the condition names, if there are such. `name` is a service or a job. */
  readonly app: AppReport | undefined;
  readonly name: string | undefined;
  readonly data: DataReport | undefined;
}

/** Returns the peers without which the condition would not hold. Those that are present do not count. */
type Rule = (given: Case) => readonly string[];

const ofLostMajority: Rule = ({ observation, absent }) => membersOf(unavailableCells(observation.status), absent);
const ofPrimary: Rule = ({ data }) => (data === undefined ? [] : [data.primary]);

/** By the kinds of conditions. */
const rules: Readonly<Record<string, Rule>> = {
  majority: ofLostMajority,
  unknown: ofLostMajority,
  commands: ofLostMajority,
  leader: ({ observation, absent }) => membersOf(cellsWithoutLeader(observation.status), absent),
  'cell-copies': ({ observation, absent }) => membersOf(cellsLackingCopies(observation.status), absent),
  'cell-placement': ofTooFewAlive,
  database: ofPrimary,
  'database-backup': ofPrimary,
  'repository-backup': ofPrimary,
  'data-copies': ofCopies,
  'volume-slow-copy': ({ data, absent }) =>
    data?.slowPeers?.every((peer) => absent.includes(peer)) ? data.slowPeers : [],
  'single-copy': ofLastMachine,
  image: ofLastMachine,
  service: ofInstances,
  instances: ofInstances,
  requests: ofInstances,
  stalled: ofInstances,
  job: ofLostRun,
};

export function absentPeersIn({ status }: Observation): readonly PeerReport[] {
  return status.peers.filter((peer) => isExpected(peer) && (peer.status === 'dead' || peer.status === 'suspected'));
}

/** Returns those of the absent peers that cause a condition. */
export function causesOf(condition: Condition, observation: Observation, absent: readonly string[]): readonly string[] {
  const rule = Object.hasOwn(rules, condition.kind) ? rules[condition.kind] : undefined;
  if (rule === undefined || absent.length === 0) return [];

  const [appName, name] = condition.subject.split('.');
  const app = observation.apps?.find((one) => one.name === appName);
  const data = app && dataOf([app]).find(({ service }) => service === name);
  const peers = rule({ observation, absent, app, name, data });

  return absent.filter((peer) => peers.includes(peer));
}

/** One condition stands for all these cells, so each must lack a member. */
function membersOf(cells: readonly CellReport[], absent: readonly string[]): readonly string[] {
  const areExplained = cells.every(({ members }) => members.some((peer) => absent.includes(peer)));

  return areExplained ? cells.flatMap(({ members }) => members) : [];
}

/** Other warnings of a cell are about the failure domains of its members. */
function ofTooFewAlive({ observation: { status }, absent }: Case): readonly string[] {
  const expected = status.peers.filter(isExpected).length;
  const areExplained = status.cells.every(({ warnings, replicas }) =>
    warnings.every((text) => text.includes('replicas are configured') && replicas <= expected),
  );

  return areExplained ? absent : [];
}

/** A copy that is being made replaces the absent one. One that fails or lags on a running peer has its own cause. */
function ofCopies({ data, absent }: Case): readonly string[] {
  if (data === undefined) return [];
  if (absent.includes(data.primary)) return [data.primary];

  const current = currentCopies(data);
  const lacking = data.copies
    .filter((copy) => !current.includes(copy) && copy.state !== 'copying')
    .map(({ peer }) => peer);

  return lacking.every((peer) => absent.includes(peer)) ? lacking : [];
}

/** A second copy needs a second machine. */
function ofLastMachine({ observation: { status }, absent }: Case): readonly string[] {
  const holders = status.peers.filter((peer) => isExpected(peer) && !peer.isWithoutData);
  const running = new Set(holders.filter(({ name }) => !absent.includes(name)).map(({ program }) => program));

  return running.size < 2 ? holders.map(({ name }) => name) : [];
}

/** A service needs the peers of its instances, its own folder, and the databases of its application. */
function ofInstances({ app, name, absent }: Case): readonly string[] {
  if (app === undefined) return [];

  const folder = app.services.find((service) => service.name === name)?.data;
  const needed = [
    ...dataOf([app]).filter(({ kind }) => kind === 'database'),
    ...(folder === undefined ? [] : [folder]),
  ];
  const lost = needed.filter(({ state, primary }) => state === 'unavailable' && absent.includes(primary));
  if (lost.length > 0) return lost.map(({ primary }) => primary);

  const own = app.instances.filter(({ service }) => service === name);
  const hasOwnProblem = own.some(
    ({ peer, state, problem }) => !absent.includes(peer) && state !== 'ready' && problem !== '',
  );
  return hasOwnProblem ? [] : own.map(({ peer }) => peer);
}

function ofLostRun({ app, name }: Case): readonly string[] {
  const last = app?.runs.findLast(
    ({ id, state }) => id.startsWith(`${name}@`) && state !== 'placed' && state !== 'begun',
  );

  return last?.state === 'lost' ? [last.peer] : [];
}
