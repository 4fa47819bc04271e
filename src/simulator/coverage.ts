import type { PeerState } from '../peer/index.ts';
import type { CellReport } from '../store/cell/index.ts';

/** Events that runs should include. A check proves nothing about events that never happened. */
export type Seen =
  | 'leader change'
  | 'member replacement'
  | 'snapshot catch-up'
  | 'torn-write recovery'
  | 'lease refusal'
  | 'unknown outcome resolved'
  | 'cell split'
  | 'cells merged'
  | 'transaction over cells'
  | 'read of a follower'
  | 'reserved and written'
  | 'feature level raised'
  | 'rings merged'
  | 'branch'
  | 'key with two holders'
  | 'write with a lost connection'
  | 'loop taken over'
  | 'component called'
  | 'script committed'
  | 'peer quarantined'
  | 'volume failover'
  | 'repair undone'
  | 'database failover'
  | 'standby with another history';

/** All these events. Reports tell for each one what share of a scenario's seeds included it. */
export const coverageNames: readonly Seen[] = [
  'leader change',
  'member replacement',
  'snapshot catch-up',
  'torn-write recovery',
  'lease refusal',
  'unknown outcome resolved',
  'cell split',
  'cells merged',
  'transaction over cells',
  'read of a follower',
  'reserved and written',
  'feature level raised',
  'rings merged',
  'branch',
  'key with two holders',
  'write with a lost connection',
  'loop taken over',
  'component called',
  'script committed',
  'peer quarantined',
  'volume failover',
  'repair undone',
  'database failover',
  'standby with another history',
];

/** Finds out from the reports of peers which events happened in a run. */
export class Coverage {
  readonly seen = new Set<Seen>();
  readonly violations: string[] = [];
  readonly #leaders = new Map<string, string>();
  readonly #counted = new Map<string, number>();
  readonly #damaged = new Set<string>();
  #isOn = false;
  #lastLeader = '';
  readonly #members = new Map<string, string>();
  readonly #ends = new Map<string, Pick<CellReport, 'epoch' | 'to'>>();

  /** Starts to record events. Those during the creation of the system do not count. */
  begin(): void {
    this.#isOn = true;
  }

  /** Reads the report of the peer on a host. */
  observe(host: string, state: PeerState | undefined): void {
    for (const report of state?.replicas ?? []) {
      const { counters, transactions, role, epoch, ballot, leader, members } = report;
      if (role === 'leader') this.#spans(report);
      this.#count('snapshot catch-up', host, counters.snapshotsInstalled);
      this.#count('transaction over cells', host, transactions.votes);
      this.#count('lease refusal', host, counters.leaseRefusals);
      this.#count('feature level raised', host, report.level);
      if (role === 'follower') this.#count('read of a follower', host, counters.readsNear + counters.readsByIndex);
      if (role !== 'leader') continue;

      this.#leads(`${report.cell}/${epoch}/${ballot.n}/${ballot.member}`, leader);
      const ids = members.map(({ id }) => id);
      this.#holds(report.cell, epoch, ids);
    }
  }

  /** A peer must not report an intact disk as damaged: it would need all other members before it votes again. */
  isWhole(host: string, state: PeerState | undefined): void {
    for (const { cell, role } of state?.replicas ?? []) {
      if (role !== 'damaged' || this.#damaged.has(host)) continue;
      this.#damaged.add(host);
      this.violations.push(`CELL: ${host} reports its copy of cell ${cell} as damaged, but nothing damaged it`);
    }
  }

  /** A cell whose range has grown has absorbed another one. */
  #spans({ cell, epoch, to }: CellReport): void {
    const known = this.#ends.get(cell);
    if (known !== undefined && known.epoch >= epoch) return;
    if (known?.to !== undefined && (to === undefined || to > known.to)) this.#see('cells merged');
    this.#ends.set(cell, { epoch, to });
  }

  #count(what: Seen, host: string, value: number): void {
    const place = `${host}/${what}`;
    // The counters of a restarted peer begin at zero.
    const known = Math.min(this.#counted.get(place) ?? 0, value);
    if (value > known) this.#see(what);
    this.#counted.set(place, value);
  }

  #see(what: Seen): void {
    if (this.#isOn) this.seen.add(what);
  }

  #leads(ballot: string, leader: string): void {
    const known = this.#leaders.get(ballot);
    if (known !== undefined && known !== leader) {
      this.violations.push(`CELL: ballot ${ballot} is led by ${known} and by ${leader}`);
    }

    this.#leaders.set(ballot, leader);
    if (this.#lastLeader !== '' && this.#lastLeader !== leader) this.#see('leader change');
    this.#lastLeader = leader;
  }

  #holds(cell: string, epoch: number, members: readonly string[]): void {
    const sorted = members.slice().sort().join(' ');
    const before = this.#members.get(`${cell}/${epoch - 1}`);
    const isFull = before !== undefined && before.split(' ').length >= 3;
    if (isFull && before !== sorted && members.length >= 3) this.#see('member replacement');

    const known = this.#members.get(`${cell}/${epoch}`);
    if (known !== undefined && known !== sorted) {
      this.violations.push(`CELL: epoch ${epoch} of cell ${cell} has the members ${known} and ${sorted}`);
    }

    this.#members.set(`${cell}/${epoch}`, sorted);
  }
}
