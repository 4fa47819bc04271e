import { minuteText } from '../../../foundation/base/index.ts';
import { hasStreams, type PeerReport } from '../../../management/httpApi/index.ts';
import { minuteMs, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { listed } from '../words.ts';

/** Whether a peer runs, or is expected to return. */
export function isExpected({ status, isReplaced, isExpelled, isHidden }: PeerReport): boolean {
  return status !== 'left' && !isReplaced && !isExpelled && !isHidden;
}

export const peerRows: readonly Row[] = [
  row({
    id: 'peer/PEER',
    severity: 'warning',
    alert: { name: 'PeerDead', afterMs: 20 * secondMs },
    when: 'a peer answers very late or not at all, until it returns, is expelled or is [hidden](monitoring.md#hidden-peers)',
    nextStep: 'Start it, or check its machine and `selfman network`.',
    source: 'status',
    *find({ peers }, { slowPeers = [] }) {
      for (const { name, status } of peers.filter(isExpected)) {
        if (status === 'dead') yield { name, cause: `Peer ${name} is dead` };
        if (status === 'suspected')
          yield { name, cause: `Peer ${name} is not answering, and may be dead or overloaded` };
        if (status === 'alive' && slowPeers.includes(name))
          yield { name, cause: `Peer ${name} answers very late: it is overloaded, or executes a slow command` };
      }
    },
  }),
  row({
    id: 'quarantine/PEER',
    severity: 'warning',
    alert: { name: 'PeerQuarantined', afterMs: 10 * secondMs },
    when: 'a harmful peer is in [quarantine](../operate/loops.md#quarantine)',
    nextStep: 'See `selfman why PEER` and the logs of that machine. After a repair run `selfman readmit PEER`.',
    source: 'quarantines',
    *find(quarantines) {
      for (const { peer, cause, untilMs } of quarantines)
        yield {
          name: peer,
          cause: `Peer ${peer} is quarantined until at least ${minuteText(untilMs)}, because ${cause}`,
        };
    },
  }),
  row({
    id: 'not-serving/PEER',
    severity: 'critical',
    alert: { name: 'PeerNotServing', afterMs: 30 * secondMs },
    when: 'the peer that you ask cannot join its system, or is too busy to report its state',
    nextStep: 'Read the log of the peer.',
    source: 'status',
    *find({ self, troubles }) {
      if (troubles.length > 0) yield { name: self.name, cause: `Peer ${self.name}: ${troubles.join(' ')}` };
    },
  }),
  row({
    id: 'unknown',
    severity: 'warning',
    alert: { name: 'StateUnknown', afterMs: 30 * secondMs },
    isAwaited: true,
    when: 'a part of the state cannot be read. Its alerts stay as they are',
    nextStep: 'Bring missing peers back, or run `selfman status` at another peer.',
    source: 'missing',
    *find(missing) {
      if (missing.length > 0) yield { cause: `The state of these is unknown: ${missing.join(', ')}` };
    },
  }),
  row({
    id: 'unknown-machine/PEER',
    severity: 'warning',
    alert: { name: 'MachineUnknown', afterMs: 2 * minuteMs },
    when: 'a running peer has not reported on its machine',
    nextStep: 'Run `selfman status` on that machine.',
    source: 'peers',
    *find(peers) {
      for (const { name, version, report } of peers)
        if (report === undefined && hasStreams(version))
          yield { name, cause: `Peer ${name} has not reported on its machine` };
    },
  }),
  row({
    id: 'older-peers',
    severity: 'info',
    when: 'peers run a version before 0.5.0',
    nextStep: 'Upgrade them.',
    source: 'peers',
    *find(peers) {
      const older = peers.filter(({ version }) => !hasStreams(version)).map(({ name }) => name);
      if (older.length > 0)
        yield { cause: `Overload and failing requests are unknown on older peers: ${listed(older)}` };
    },
  }),
  row({
    id: 'link/PEER',
    severity: 'warning',
    alert: { name: 'LinkDown', afterMs: 2 * minuteMs },
    when: 'a peer reaches another one only through a third',
    nextStep: 'See `selfman network`.',
    source: 'machine',
    *find({ peer, forwarded }) {
      if (forwarded.length === 0) return;

      const path = `to ${listed(forwarded.map(({ to }) => to))} goes through ${listed(forwarded.map(({ via }) => via))}`;
      yield { name: peer, cause: `Traffic from peer ${peer} ${path}` };
    },
  }),
  row({
    id: 'insecure',
    severity: 'info',
    when: 'the peer that you ask is open to other machines without TLS and passwords',
    nextStep: 'Keep its ports inside a private network.',
    source: 'status',
    *find({ self }) {
      if (self.isInsecure)
        yield { cause: 'Insecure: other machines can connect to this peer without TLS and passwords' };
    },
  }),
  row({
    id: 'undelivered/PEER',
    severity: 'warning',
    alert: { name: 'AlertsUndelivered', afterMs: 5 * minuteMs },
    when: 'a receiver of alerts, or the heartbeat URL, does not accept the calls of a peer',
    nextStep: 'Check the URL in the policy, and run `selfman alerts test` on that machine.',
    source: 'machine',
    *find({ peer, undelivered }) {
      const reasons = undelivered.map(({ receiver, reason }) => `alerts.${receiver}: ${reason}`);
      if (reasons.length > 0) yield { name: peer, cause: `Peer ${peer} cannot deliver to ${reasons.join('; ')}` };
    },
  }),
];
