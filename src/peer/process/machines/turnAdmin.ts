import { randomUUID } from 'node:crypto';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import {
  isOpenRequest,
  isUnderWay,
  type MachineStatus,
  type MaintenanceReport,
  type MaintenanceRequest,
  type PeerReport,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { rowOf } from '../../health/index.ts';
import {
  downtimeAdvice,
  obstaclesTo,
  type SystemSnapshot,
  shortageIn,
  upgradedPeers,
  withRequest,
} from '../../maintenance/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { unreachable } from '../core/recordStore.ts';
import { drainedText, observeSystem, responseMsMax, type SystemAccess, underWayText } from '../maintenance/index.ts';

type Change = (record: MaintenanceReport) => MaintenanceReport;

const { machineUpdates, upgrade, drainedPeer } = systemRecords;

/** Reads and changes the record of maintenance, and begins the rounds of operators. */
export class TurnAdmin {
  readonly #peer: SystemAccess;

  constructor(peer: SystemAccess) {
    this.#peer = peer;
  }

  async read(): Promise<Result<MaintenanceReport, string>> {
    const found = await this.#peer.root.records.get(machineUpdates);

    return found.ok ? success(found.value ?? {}) : failure(unreachable);
  }

  /** Returns the record after the change. `begins`: it is refused during an upgrade, or the drain of an operator. */
  async change(changed: Change, { begins = false } = {}): Promise<Result<MaintenanceReport, string>> {
    // The lock of a peer that has left lasts for some seconds.
    const members = begins ? upgradedPeers((await this.#peer.status.get()).peers) : [];

    const written = await this.#peer.root.records.transact(async (tx): Promise<Result<MaintenanceReport, string>> => {
      const before = (await tx.get(machineUpdates)) ?? {};

      const lastUpgrade = begins ? await tx.get(upgrade) : undefined;
      if (lastUpgrade !== undefined && isUnderWay(lastUpgrade)) return failure(underWayText(lastUpgrade));

      const holder = begins ? await tx.get(drainedPeer) : undefined;
      const drained = members.find(({ name }) => name === holder && name !== before.turn?.peer);
      if (drained !== undefined) return failure(drainedText(drained.name));

      const after = changed(before);
      if (JSON.stringify(after) !== JSON.stringify(before)) tx.put(machineUpdates, after);
      return success(after);
    });

    return written.ok ? written.value : failure(unreachable);
  }

  /** Begins a round, unless it is known that it could not finish. Returns the one that is open already, if it is the same. */
  async request(
    wanted: Pick<MaintenanceRequest, 'allowsDowntime' | 'node'>,
  ): Promise<Result<MaintenanceReport, string>> {
    if (!(await reachesLevel(this.#peer.root, levelFor.maintenance)))
      return failure('it needs the current version on all peers');

    const last = await this.read();
    if (!last.ok) return last;
    if (isOpenRequest(last.value.request)) return repeated(last.value, wanted);

    const { peers } = await this.#peer.status.get();
    const members = upgradedPeers(peers);
    const refusals = await Promise.all(members.map((member) => this.#refusalOf(member, wanted.node !== undefined)));
    const refusal = refusals.find(Boolean) ?? (wanted.allowsDowntime ? undefined : await this.#downtimeIn(peers));
    if (refusal !== undefined) return failure(refusal);

    // Without TLS no peer can be expelled, so the operator decides about one that has been dead for long.
    const isLost = ({ turn }: MaintenanceReport): boolean => members.every(({ id }) => id !== turn?.peerId);
    const request = {
      ...wanted,
      id: randomUUID(),
      waiting: members.map(({ name }) => ({ name })).sort((a, b) => (a.name < b.name ? -1 : 1)),
    };
    const begun = await this.change(
      (record) =>
        isOpenRequest(record.request)
          ? record
          : withRequest(isLost(record) ? { ...record, turn: undefined } : record, request),
      { begins: true },
    );

    return begun.ok ? repeated(begun.value, wanted) : begun;
  }

  async #refusalOf(member: PeerReport, needsNode: boolean): Promise<string | undefined> {
    const { name } = member;
    const absent = `peer ${name} does not answer. Start it, or run: selfman machine replace ${name} root@HOST`;
    if (member.status !== 'alive') return absent;

    try {
      const response = await this.#peer.fetch(member, '/machine', { signal: AbortSignal.timeout(responseMsMax) });
      const { limitation, hasOwnNode } = (await response.json()) as MachineStatus;
      if (limitation !== undefined) return `peer ${name} ${limitation}`;

      return needsNode && !hasOwnNode ? `peer ${name} runs on a Node that machine add has not installed` : undefined;
    } catch {
      return absent;
    }
  }

  async #downtimeIn(peers: readonly PeerReport[]): Promise<string | undefined> {
    const shortage = shortageIn(peers);
    if (shortage !== undefined) return shortage;

    const system = await observeSystem(this.#peer);
    if (!system.ok) return system.error;

    const obstacles = upgradedPeers(peers).flatMap(({ name }) => obstaclesTo(name, system.value));
    const lasting = obstacles.find(({ kind }) => kind === 'lasting');
    return lasting && `${lasting.text}. ${downtimeAdvice}`;
  }
}

function repeated(
  record: MaintenanceReport,
  { node }: Pick<MaintenanceRequest, 'node'>,
): Result<MaintenanceReport, string> {
  const isSame = node === undefined || JSON.stringify(node) === JSON.stringify(record.request?.node);

  return isSame
    ? success(record)
    : failure('another round is under way. Wait for it, or run: selfman machine update --cancel');
}

/** Returns the copies that a system lacks, as `status --wait` names them. */
export function lackIn({ health }: Pick<SystemSnapshot, 'health'>): string | undefined {
  const cause = health.conditions.find((condition) => rowOf(condition)?.isAwaited)?.cause;

  return cause?.replace(/^./, (first) => first.toLowerCase());
}
