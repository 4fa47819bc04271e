import { type PeerLoad, type Settings, slownessOf } from '../../../autopilot/index.ts';
import {
  type Finding,
  type PeerReport,
  type StatusReport,
  type SurgeReport,
  unavailableCells,
} from '../../../httpApi/index.ts';
import { namesShownMax, slowSyncAloneMs } from './limits.ts';

/** Returns the health of the system in one sentence. */
export function healthOf({ peers, cells, reservedCell, troubles }: StatusReport): Finding {
  if (troubles.length > 0) return bad(troubles.join(' '));
  if (cells.length === 0) return warn('This peer is joining a system.');

  const least = (some: typeof cells): number =>
    some.reduce((min, cell) => Math.min(min, cell.survivesFailuresNow), Number.POSITIVE_INFINITY);
  const survives = least(cells);
  if (survives < 0) return bad('A cell has lost its majority: its keys are unavailable until peers come back.');

  if ((reservedCell?.survivesFailuresNow ?? 0) < 0)
    return bad(
      'The cell with the applications, users and policy has lost its majority. selfman status says what to do.',
    );

  if (cells.some(({ isFull }) => isFull))
    return bad('A disk is full, so some keys cannot be written. Free some space on it.');

  const present = peers.filter(({ status }) => status === 'alive' || status === 'suspected').length;
  const all = present === 1 ? '1 peer is one system' : `${present} peers are one system`;
  // Keys that are configured to have a single copy never survive a failure.
  const shared = cells.filter(({ replicas }) => replicas > 1);
  const failures = shared.length === 0 ? survives : least(shared);
  if (failures === 0) return warn(`${all}, which works but survives no failure now.`);

  const except = survives < failures ? ', except for keys with a single copy' : '';
  return {
    severity: 'good',
    text: `${all}, which survives ${failures} failure${failures === 1 ? '' : 's'} now${except}.`,
  };
}

/** Names the peers that do not answer, and repeats the warnings of the status. */
export function statusFindings(report: StatusReport): Finding[] {
  const { peers, cells, self, warnings = [] } = report;
  const missing = peers.filter(({ isReplaced, isExpelled, isHidden }) => !isReplaced && !isExpelled && !isHidden);
  const dead = missing.filter(({ status }) => status === 'dead');
  const suspected = missing.filter(({ status }) => status === 'suspected');
  const isMember = dead.some(({ name }) => cells.some(({ members }) => members.includes(name)));
  const effect = isMember ? effectOfDeadMembers(report) : 'Other peers have all copies.';
  const texts = new Set([...warnings, ...cells.flatMap((cell) => cell.warnings.map((text) => `${text}.`))]);
  if (self.isInsecure) texts.add('Everyone who can reach this peer over the network can read and write all data.');
  return [
    ...(dead.length > 0 ? [(isMember ? bad : warn)(`${subjectOf(dead)} dead. ${effect}`)] : []),
    ...(suspected.length > 0 ? [warn(`${subjectOf(suspected)} not answering, and may be dead or overloaded.`)] : []),
    ...[...texts].map(warn),
  ];
}

function effectOfDeadMembers(report: StatusReport): string {
  if (unavailableCells(report).length > 0)
    return 'Start the missing peers. If they are lost for good, selfman recover continues without them.';
  return `Cells lack a copy now. After ${Math.round(report.self.memberDeadMs / 1_000)} s other peers take over, if there are any.`;
}

/** Names slow disks, and peers above the goals of the policy. */
export function loadFindings(
  peers: readonly { readonly name: string; readonly load: PeerLoad }[],
  { loadMax, diskMax }: Pick<Settings, 'loadMax' | 'diskMax'>,
): Finding[] {
  const slowness = slownessOf(peers);
  return peers.flatMap(({ name, load }) => {
    const { isSlow, sync, median } = slowness({ load });
    const usual = isSlow ? `, and ${median.toFixed(1)} ms on a typical peer` : '';
    const texts = [
      (isSlow || sync >= slowSyncAloneMs) &&
        `The disk of peer ${name} is slow: a sync takes ${Math.round(sync)} ms${usual}.`,
      load.fast > loadMax &&
        `Peer ${name} is busy: it uses ${percent(load.fast)} of a core, and the goal is ${percent(loadMax)}.`,
      load.diskUsed > diskMax &&
        `The disk of peer ${name} is ${percent(load.diskUsed)} full, and the goal is ${percent(diskMax)}.`,
    ];
    return texts.filter((text) => text !== false).map(warn);
  });
}

export function surgeFinding(peer: string, { app, perSecond, usualPerSecond }: SurgeReport): Finding {
  const [rate, usual] = [perSecond, usualPerSecond].map((one) => Math.round(one).toLocaleString('en'));
  const traffic = app === '' ? `peer ${peer} gets ${rate} commands` : `${app} on peer ${peer} gets ${rate} requests`;
  return warn(`A flash crowd: ${traffic} per second, up from ${usual}.`);
}

function subjectOf(peers: readonly PeerReport[]): string {
  const names = peers.map(({ name }) => name).sort();
  const more = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : '';
  return names.length === 1 ? `Peer ${names[0]} is` : `Peers ${names.slice(0, namesShownMax).join(', ')}${more} are`;
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

function warn(text: string): Finding {
  return { severity: 'warn', text };
}

function bad(text: string): Finding {
  return { severity: 'bad', text };
}
