import { type CellReport, isReservedCell } from '../../../store/cell/index.ts';
import type { RecordClient } from '../../../store/records/index.ts';
import { leadMsMax, takeoversMax } from '../limits.ts';
import { restraintOf } from '../loop.ts';
import { canSpare, quarantineLoop } from '../loops/quarantine.ts';
import { slownessOf } from '../loops/rules.ts';
import type { DecisionLog } from '../records/decisionLog.ts';
import type { Snapshot } from '../snapshot.ts';
import { isQuarantined } from './quarantines.ts';

/**
 * Requests the leaderships of quarantined peers for this one. The follower asks, because a peer in a crash loop never
 * runs its loops. If no follower is fit, the leader stays (QUAR-2).
 */
export class LeaderTakeover {
  readonly #users: RecordClient;
  readonly #records: RecordClient;
  readonly #log: DecisionLog;
  readonly #pending = new Set<string>();

  constructor(users: RecordClient, records: RecordClient, log: DecisionLog) {
    this.#users = users;
    this.#records = records;
    this.#log = log;
  }

  tick(snapshot: Snapshot, replicas: readonly CellReport[]): void {
    const { id } = snapshot.self;
    const due = replicas.filter((replica) => mustChangeLeader(replica, snapshot) && canLead(replica, id));
    if (due.length === 0 || !isFit(snapshot) || restraintOf(quarantineLoop, snapshot) !== undefined) return;

    for (const replica of due)
      if (this.#pending.size < takeoversMax && !this.#pending.has(replica.cell)) this.#request(replica, id);
  }

  #request(replica: CellReport, self: string): void {
    const { cell, from: at, leader } = replica;
    const client = isReservedCell(replica) ? this.#records : this.#users;
    const proposal = { action: { kind: 'lead', cell, from: leader, to: self }, evidence: {}, expected: {} } as const;

    this.#pending.add(cell);
    client.call(
      { kind: 'arrange', at, wish: { kind: 'lead', peer: self } },
      (answer) => {
        this.#pending.delete(cell);
        if (answer?.kind === 'arranged') this.#log.begin(quarantineLoop, proposal, 'done', () => undefined);
      },
      leadMsMax,
    );
  }
}

/** A harmful manager loses its role before its quarantine, because each restart erases its evidence against itself. */
function mustChangeLeader(replica: CellReport, snapshot: Snapshot): boolean {
  const { leader } = replica;
  const { quarantine } = snapshot;
  if (isQuarantined(quarantine?.all, leader)) return true;

  return isReservedCell(replica) && quarantine?.harmful.has(leader) === true && canSpare(leader, snapshot);
}

function canLead({ role, voters, isStandingDown }: CellReport, self: string): boolean {
  return role === 'follower' && !isStandingDown && voters?.includes(self) === true;
}

function isFit({ self, peers, quarantine }: Snapshot): boolean {
  const isHarmful = isQuarantined(quarantine?.all, self.id) || quarantine?.harmful.has(self.id);
  return self.isAlive && !isHarmful && !slownessOf(peers)(self).isSlow;
}
