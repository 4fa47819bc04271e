import type { View } from '../../../foundation/membership/index.ts';
import { LoopControl, type LoopControlHost, type LoopReport } from '../../../management/autopilot/index.ts';
import type { Command } from '../../../store/command/index.ts';
import { ManagerTerm, putOf, RecordMirror, systemRecords, type Versioned } from '../../../store/records/index.ts';
import { isAlive, PeerReports } from '../peerReports.ts';
import { ReportBoard } from '../reportBoard.ts';
import { countersWantedMs, idleStreamTickMs, streamReportMs, streamTickMs, streamTickMsPerPeer } from './limits.ts';
import {
  needsVideoProcess,
  type Stream,
  type StreamPlacement,
  type StreamSnapshot,
  unplaced,
  type VideoPeer,
  withoutCounters,
} from './stream.ts';
import { type StreamChange, StreamController, type StreamInput } from './streamController.ts';
import { type StreamLoopName, streamLoops } from './streamLoops.ts';

const { streams, streamPlacements, videoPeers, videoStates, streamManager } = systemRecords;

/** The state of the system as a peer sees it. */
export interface Standing {
  /** Without the peers that hold no data. */
  readonly view: View | undefined;
  /** Whether this peer leads the cell of the records. */
  readonly isManager: boolean;
}

export interface StreamPeerHost extends LoopControlHost {
  readStanding(done: (standing: Standing) => void): void;
  /** Passes the desired state to the video process. */
  follow(snapshot: StreamSnapshot): void;
  /** Returns undefined while this peer serves no video. */
  report(): VideoPeer | undefined;
}

interface Stored {
  readonly streams: ReadonlyMap<string, Versioned<Stream>>;
  readonly placements: ReadonlyMap<string, Versioned<StreamPlacement>>;
}

/** Follows the records of streams and reports this peer's state. On the manager it also places them (HOST-1). */
export class StreamPeer {
  readonly #host: StreamPeerHost;
  readonly #term: ManagerTerm;
  readonly #control: LoopControl;
  readonly #streams: RecordMirror<Stream>;
  readonly #placements: RecordMirror<StreamPlacement>;
  readonly #board: ReportBoard<VideoPeer>;
  readonly #reports = new PeerReports<VideoPeer>();
  readonly #actions = { streams: 0, seeding: 0, admission: 0 };
  /** When each peer with a role was first missed. */
  #absences = new Map<string, number>();
  #controller: StreamController | undefined;
  /** A second controller, whose changes are not written. */
  #adviser: StreamController | undefined;
  #isManager = false;
  #countersUntilMs = Number.NEGATIVE_INFINITY;
  #passes = 0;
  /** The result of the last pass. The counters in it are zero, except on the manager and after `wantCounters`. */
  snapshot: StreamSnapshot = { streams: [], peers: [] };
  /** Whether each peer that was alive in the last pass had reported. */
  isComplete = false;

  constructor(host: StreamPeerHost) {
    this.#host = host;
    this.#term = new ManagerTerm(host.records, streamManager, host.name);
    this.#streams = new RecordMirror(host.records, streams);
    this.#placements = new RecordMirror(host.records, streamPlacements);
    this.#board = new ReportBoard(host.records, {
      reports: videoPeers,
      states: videoStates,
      withoutFigures: withoutCounters,
    });
    this.#control = new LoopControl(host);
  }

  get loops(): readonly LoopReport[] {
    return streamLoops.map((loop) => this.#control.reportOf(loop, this.#passes, this.#actions[loop]));
  }

  /** The pause before the next pass. */
  get pauseMs(): number {
    const { streams: placed, peers } = this.snapshot;
    if (!placed.some(({ stream }) => needsVideoProcess(stream))) return idleStreamTickMs;
    return Math.min(idleStreamTickMs, Math.max(streamTickMs, streamTickMsPerPeer * peers.length));
  }

  /** Makes the next passes read the counters of all peers, for an operator. */
  wantCounters(): void {
    this.#countersUntilMs = this.#host.nowMs() + countersWantedMs;
  }

  /** Runs one pass. Without the store the video process continues with its last order. */
  reconcile(done: () => void): void {
    this.#streams.read((found) => {
      if (found === undefined) return done();
      if (found.size === 0) {
        this.snapshot = { streams: [], peers: [] };
        this.#host.follow(this.snapshot);
        return done();
      }

      this.#report();
      this.#control.followPolicy();
      this.#placements.read((placements) =>
        placements === undefined ? done() : this.#readReports({ streams: found, placements }, done),
      );
    });
  }

  #readReports(stored: Stored, done: () => void): void {
    const withCounters = this.#isManager || this.#host.nowMs() < this.#countersUntilMs;
    this.#board.read(withCounters, (reports) => {
      if (reports === undefined) return done();
      const values = [...reports.values()].map(({ value }) => value);
      this.#reports.learn(values, this.#host.nowMs());
      this.#host.readStanding((standing) => {
        this.#isManager = standing.isManager;
        if (standing.isManager && !withCounters) this.#readReports(stored, done);
        else this.#onRead(stored, standing, done);
      });
    });
  }

  #onRead(stored: Stored, { view, isManager }: Standing, done: () => void): void {
    const nowMs = this.#host.nowMs();
    const alive = new Map(view?.peers.filter(isAlive).map((one) => [one.name, one]));
    const peers = this.#reports.all.filter(({ peer }) => alive.has(peer));
    const placed = [...stored.streams].map(([name, { value: stream }]) => {
      const placement = stored.placements.get(name)?.value;
      return { stream, placement: placement?.id === stream.id ? placement : unplaced(stream) };
    });
    this.snapshot = { streams: placed, peers };
    this.isComplete = peers.length === alive.size;
    this.#host.follow(this.snapshot);
    const missed = placed
      .flatMap(({ placement: { ingest, coordinator, copies } }) => [ingest, coordinator, ...copies])
      .filter((name) => peers.every(({ peer }) => peer !== name));
    this.#absences = new Map(missed.map((name) => [name, this.#absences.get(name) ?? nowMs]));

    this.#controller = isManager && this.#control.isInformed ? (this.#controller ?? new StreamController()) : undefined;
    if (this.#controller === undefined) return done();
    this.#passes++;
    const input: StreamInput = {
      ...this.snapshot,
      nowMs,
      isComplete: this.isComplete,
      absentMs: (peer) => nowMs - (this.#absences.get(peer) ?? nowMs),
      machineOf: (peer) => `${alive.get(peer)?.zone} ${alive.get(peer)?.host}`,
      mayAct: (loop) => this.#control.mayAct(loop),
      isQuarantined: this.#control.isQuarantined,
    };
    this.#advise(input);

    const changes = this.#controller.reconcile(input);
    if (changes.length === 0) done();
    else this.#write(changes, stored, done);
  }

  /** The write checks the term, and that the streams and their placements are as they were read. */
  #write(changes: readonly StreamChange[], stored: Stored, done: () => void): void {
    const checks = changes.flatMap(({ stream: { name } }) => [
      { record: streams.at(name), version: stored.streams.get(name)!.version },
      { record: streamPlacements.at(name), version: stored.placements.get(name)?.version ?? 0 },
    ]);
    const commands: Command[] = changes.map(({ stream, placement }) =>
      putOf(streamPlacements.at(stream.name), placement),
    );
    for (const { stream } of changes)
      if (stream !== stored.streams.get(stream.name)!.value) commands.push(putOf(streams.at(stream.name), stream));

    this.#term.acquire((fence) => {
      if (fence === undefined) return done();
      this.#host.records.commit([fence, ...checks], commands, (outcome) => {
        if (outcome === 'done')
          for (const decision of changes.flatMap(({ decisions }) => decisions)) {
            this.#actions[decision.loop]++;
            this.#control.record(decision);
          }
        done();
      });
    });
  }

  /** Records the decisions that the loops would take if they did not only advise. */
  #advise(input: StreamInput): void {
    const isAdvising = (loop: StreamLoopName): boolean => this.#control.isAdvising(loop);
    this.#adviser = streamLoops.some(isAdvising) ? (this.#adviser ?? new StreamController()) : undefined;

    for (const { decisions } of this.#adviser?.reconcile({ ...input, mayAct: isAdvising }) ?? [])
      for (const decision of decisions) this.#control.advise(decision);
  }

  /** Reports each change of state at once, and the counters from time to time. */
  #report(): void {
    const report = this.#host.report();
    if (report !== undefined) this.#board.write(report, this.#host.nowMs(), streamReportMs);
  }
}
