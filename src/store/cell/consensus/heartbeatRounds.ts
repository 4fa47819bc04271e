import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address, World } from '../../../foundation/world/index.ts';
import type { Member } from '../cellConfig.ts';
import type { Beat, CellMessage, MessageOf } from '../cellMessages.ts';
import { beatMs, roundsKept, tickMs } from '../limits.ts';
import type { Replica } from '../replica.ts';
import { type Moment, momentOf } from './lease.ts';
import { StallHistory } from './stallHistory.ts';

/** The services of the hosting peer that this class needs. */
interface HeartbeatRoundsHost {
  readonly self: PeerId;
  addressOf(member: Member): Address;
  send(to: Address, message: CellMessage): void;
}

/** Sends the heartbeats of one peer: one message to each peer that shares a cell, however many cells they share. */
export class HeartbeatRounds {
  readonly #world: World;
  readonly #host: HeartbeatRoundsHost;
  readonly #replicas: ReadonlyMap<string, Replica>;
  /** When each recent round began. */
  readonly #begun = new Map<number, Moment>();
  readonly #stalls = new StallHistory();
  #round = 0;
  #roundMs = Number.NEGATIVE_INFINITY;

  constructor(world: World, replicas: ReadonlyMap<string, Replica>, host: HeartbeatRoundsHost) {
    this.#world = world;
    this.#replicas = replicas;
    this.#host = host;
  }

  tick(): void {
    if (this.#world.clock.monotonicMs() - this.#roundMs >= beatMs - tickMs / 2) this.#begin();
  }

  onPing(from: Address, { from: peer, round, beats }: MessageOf<'ping'>): void {
    const answers: Beat[] = [];
    for (const beat of beats) {
      const answer = this.#replicas.get(beat.cell)?.heartbeat.onPing(from, peer, beat);
      if (answer !== undefined) answers.push(answer);
    }
    this.#host.send(from, { kind: 'pong', from: this.#host.self, round, beats: answers });
  }

  onPong(from: Address, { from: peer, round, beats }: MessageOf<'pong'>): void {
    const sentAt = this.#begun.get(round);
    if (sentAt === undefined) return;

    for (const beat of beats) this.#replicas.get(beat.cell)?.heartbeat.onPong(from, peer, beat, sentAt);
    const { patienceMs } = this.#stalls;
    if (patienceMs > 0) {
      const nowMs = this.#world.clock.monotonicMs();
      for (const { cell } of beats) this.#replicas.get(cell)?.election?.expectLate(peer, patienceMs, nowMs);
    }

    const answered = new Set(beats.map(({ cell }) => cell));
    for (const [cell, replica] of this.#replicas) if (!answered.has(cell)) this.#inviteMember(replica, from, peer);
  }

  /** Answers from this address may be late. */
  onBusy({ address, lateMs }: { readonly address: Address; readonly lateMs: number }): void {
    const nowMs = this.#world.clock.monotonicMs();
    const hasSignalled = this.#world.busyPeers?.isBusy(address) === true;

    for (const { others, election } of this.#replicas.values()) {
      for (const member of others) {
        if (this.#host.addressOf(member) !== address) continue;

        election?.expectLate(member.id, lateMs, nowMs);
        if (hasSignalled) election?.awaitBusy(member.id, nowMs);
      }
    }
  }

  /**
   * A member answers, but not for this cell. It may have deleted its copy on the word of an earlier leader, just before
   * it got a vote, and the epoch may never have a leader without it. So any member that has the state invites it. One
   * without state must not: it may not know the configuration (`placeFor`).
   */
  #inviteMember({ others, config, applier }: Replica, at: Address, peer: PeerId): void {
    if (!applier.hasState || !others.some(({ id }) => id === peer)) return;
    const { cell, epoch } = config;
    this.#host.send(at, { kind: 'invite', cell, epoch, from: this.#host.self, config });
  }

  #begin(): void {
    for (const replica of this.#replicas.values()) replica.endRound();
    const now = momentOf(this.#world.clock);
    this.#roundMs = now.monotonicMs;
    // Long turns are no stalls here: peers signal those, so they need not delay later elections.
    this.#stalls.onRound(now.monotonicMs - (this.#world.busyPeers?.ownBusyMs ?? 0));
    this.#begun.set(++this.#round, now);
    this.#begun.delete(this.#round - roundsKept);

    const beats = new Map<PeerId, { to: Member; beats: Beat[] }>();
    for (const replica of this.#replicas.values()) {
      for (const member of replica.others) {
        const known = beats.get(member.id);
        if (known === undefined) beats.set(member.id, { to: member, beats: [replica.heartbeat.ping()] });
        else known.beats.push(replica.heartbeat.ping());
      }
    }

    for (const { to, beats: list } of beats.values()) {
      const message = { kind: 'ping', from: this.#host.self, round: this.#round, beats: list } as const;
      this.#host.send(this.#host.addressOf(to), message);
    }
  }
}
