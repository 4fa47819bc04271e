import { levelFor } from '../../../foundation/base/index.ts';
import { isPresent, type PeerInfo, type View } from '../../../foundation/membership/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { CellReport } from '../../../store/cell/index.ts';
import type { AutopilotMessage } from '../messages.ts';
import type { QuarantineSnapshot } from '../snapshot.ts';
import { activeIn, isQuarantined, type Quarantine } from './quarantines.ts';
import type { Symptoms } from './symptoms.ts';

type Notice = Extract<AutopilotMessage, { kind: 'notice' }>;

export interface QuarantineSensorHost {
  readonly symptoms: Symptoms;
  /** The feature level of the system. */
  level(): number;
  nowMs(): number;
  view(): View | undefined;
  send(to: Address, notice: Notice): void;
}

/** Exchanges the events that only their own peer can see, and builds the input of the loop `quarantine`. */
export class QuarantineSensor {
  readonly #host: QuarantineSensorHost;
  /** The counters of damage at the last tick, by cell. */
  #damages = new Map<string, number>();
  #active: readonly Quarantine[] = [];

  constructor(host: QuarantineSensorHost) {
    this.#host = host;
  }

  /** Tells all peers, including this one. */
  announce(event: Notice['event']): void {
    const view = this.#host.view();
    if (view === undefined || this.#host.level() < levelFor.quarantine) return;

    const notice = { kind: 'notice', event } as const;
    for (const { id, address, status } of view.peers) {
      if (id === view.self) this.onNotice(address, notice);
      else if (isPresent(status)) this.#host.send(address, notice);
    }
  }

  onNotice(from: Address, { event }: Notice): void {
    const peer = this.#host.view()?.peers.find(({ address, status }) => address === from && isPresent(status));
    if (peer === undefined) return;

    if (event === 'stopping') this.#host.symptoms.onStopping(peer.id);
    else this.#host.symptoms.onDamage(peer.id, this.#host.nowMs());
  }

  /** Returns undefined below the feature level. `view` has only the peers that hold data. */
  sense(view: View, replicas: readonly CellReport[], all: readonly Quarantine[] = []): QuarantineSnapshot | undefined {
    if (this.#host.level() < levelFor.quarantine) return undefined;

    this.#announceDamage(replicas);
    this.#clearReadmitted(all);

    const members = membersIn(view);
    const causes = members.flatMap((peer) => {
      const cause = this.#host.symptoms.causeFor(peer, view, this.#host.nowMs());
      return cause === undefined ? [] : [[peer.id, cause] as const];
    });
    return { all, members: new Set(members.map(({ id }) => id)), harmful: new Map(causes) };
  }

  #announceDamage(replicas: readonly CellReport[]): void {
    const isNews = replicas.some(({ cell, damages }) => damages > (this.#damages.get(cell) ?? 0));
    this.#damages = new Map(replicas.map(({ cell, damages }) => [cell, damages]));

    if (isNews) this.announce('damage');
  }

  /** QUAR-4: the next quarantine of a peer needs new evidence. */
  #clearReadmitted(all: readonly Quarantine[]): void {
    for (const { peer } of this.#active) if (!isQuarantined(all, peer)) this.#host.symptoms.clear(peer);
    this.#active = activeIn(all);
  }
}

/** A dead peer may return, unless a peer with a new folder has its name. */
function membersIn({ peers }: View): readonly PeerInfo[] {
  const names = new Set(peers.filter(({ status }) => isPresent(status)).map(({ name }) => name));
  return peers.filter(({ name, status }) => isPresent(status) || (status === 'dead' && !names.has(name)));
}
