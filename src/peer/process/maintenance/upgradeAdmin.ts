import { randomUUID } from 'node:crypto';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import {
  isUnderWay,
  type PeerReport,
  type UpgradeReport,
  type UpgradeStatus,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { obstaclesTo, textOfTurn, upgradedPeers } from '../../maintenance/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { drainedText } from './drainLock.ts';
import { responseMsMax } from './limits.ts';
import { observeSystem, type SystemAccess } from './systemObserver.ts';

export type UpgradeRequest = Pick<UpgradeReport, 'hash' | 'version' | 'mayFetch' | 'allowsDowntime'>;

/** Begins upgrades, and reads and changes their record. */
export class UpgradeAdmin {
  readonly #peer: SystemAccess;

  constructor(peer: SystemAccess) {
    this.#peer = peer;
  }

  /** Returns the current or last upgrade. */
  async read(): Promise<Result<UpgradeReport | undefined, string>> {
    const found = await this.#peer.root.records.get(systemRecords.upgrade);
    return found.ok ? found : failure(unreachable);
  }

  /** Returns the record after the change; undefined if the store is unreachable, or another upgrade has begun. */
  async change(id: string, changed: (upgrade: UpgradeReport) => UpgradeReport): Promise<UpgradeReport | undefined> {
    const written = await this.#peer.root.records.transact(async (tx) => {
      const before = await tx.get(systemRecords.upgrade);
      if (before?.id !== id) return undefined;

      const after = changed(before);
      if (after !== before) tx.put(systemRecords.upgrade, after);
      return after;
    });

    return written.ok ? written.value : undefined;
  }

  /** Writes the record, unless it is known that the upgrade could not finish. A repeated request changes nothing. */
  async begin(request: UpgradeRequest): Promise<Result<UpgradeReport, string>> {
    const last = await this.read();
    if (!last.ok) return last;
    if (last.value !== undefined && isUnderWay(last.value)) return repeated(last.value, request);

    const { peers: all, self } = await this.#peer.status.get();
    if (!upgradedPeers(all).some(({ name }) => name === self.name))
      return failure(`peer ${self.name} takes no part in upgrades. Send the package to another one`);

    // The operator follows the upgrade at this peer, so it restarts last.
    const isSelf = ({ name }: PeerReport): number => Number(name === self.name);
    const members = upgradedPeers(all).toSorted((a, b) => isSelf(a) - isSelf(b) || (a.name < b.name ? -1 : 1));

    const refusals = await Promise.all(members.map((member) => this.#refusalOf(member)));
    const refusal = refusals.find(Boolean) ?? (request.allowsDowntime ? undefined : await this.#downtimeIn(members));
    if (refusal !== undefined) return failure(refusal);

    const peers = members.map(({ name }) => ({ name, state: 'waiting' }) as const);
    return this.#create({ ...request, id: randomUUID(), startedAtMs: Date.now(), phase: 'running', peers });
  }

  async #create(upgrade: UpgradeReport): Promise<Result<UpgradeReport, string>> {
    const created = await this.#peer.root.records.transact(async (tx): Promise<Result<UpgradeReport, string>> => {
      const last = await tx.get(systemRecords.upgrade);
      if (last !== undefined && isUnderWay(last)) return repeated(last, upgrade);

      const { turn } = (await tx.get(systemRecords.machineUpdates)) ?? {};
      if (turn !== undefined && turn.phase !== 'failed')
        return failure(`${textOfTurn(turn)}. See selfman machine list`);

      const drained = await tx.get(systemRecords.drainedPeer);
      if (drained !== undefined) return failure(drainedText(drained));

      tx.put(systemRecords.upgrade, upgrade);
      return success(upgrade);
    });

    return created.ok ? created.value : failure(unreachable);
  }

  async #refusalOf(member: PeerReport): Promise<string | undefined> {
    const { name } = member;
    const absent = `peer ${name} does not answer. Start it, or remove it with selfman expel. Without TLS it is removed an hour after its loss`;
    const embedded = `peer ${name} is still starting, or is a part of another program and must be upgraded by hand`;
    if (member.status === 'dead') return absent;
    if (member.http === '') return embedded;

    try {
      const response = await this.#peer.fetch(member, '/upgrade', { signal: AbortSignal.timeout(responseMsMax) });
      const text = await response.text();
      if (response.status === 404)
        return `peer ${name} runs a version without selfman upgrade. Upgrade it by hand once`;

      return (JSON.parse(text) as UpgradeStatus).canUpgrade ? undefined : embedded;
    } catch {
      return absent;
    }
  }

  async #downtimeIn(members: readonly PeerReport[]): Promise<string | undefined> {
    const system = await observeSystem(this.#peer);
    if (!system.ok) return system.error;

    const lasting = members
      .flatMap(({ name }) => obstaclesTo(name, system.value))
      .find(({ kind }) => kind === 'lasting');
    return lasting && `${lasting.text}. To accept an interruption while that peer restarts, add --allow-downtime`;
  }
}

function repeated(current: UpgradeReport, { hash }: UpgradeRequest): Result<UpgradeReport, string> {
  return current.phase === 'running' && current.hash === hash ? success(current) : failure(underWayText(current));
}

export function underWayText({ version }: UpgradeReport): string {
  return `the upgrade to ${version} has not ended. selfman upgrade shows it`;
}
