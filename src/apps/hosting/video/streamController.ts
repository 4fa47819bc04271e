import { withFinishedRecording } from './finishedRecording.ts';
import { videoPeersKnownMs } from './limits.ts';
import { placeRoles, type RoleInput } from './roles.ts';
import type { PlacedStream, StreamPlacement, StreamSnapshot } from './stream.ts';
import {
  admissionStep,
  Pace,
  replacementsIn,
  type StreamDecision,
  type StreamLoopName,
  seedingStep,
} from './streamLoops.ts';

export interface StreamInput extends StreamSnapshot, Pick<RoleInput, 'absentMs' | 'machineOf' | 'isQuarantined'> {
  readonly nowMs: number;
  /** Whether each peer that is alive has reported. Peers that run no applications never do. */
  readonly isComplete: boolean;
  mayAct(loop: StreamLoopName): boolean;
}

export interface StreamChange extends PlacedStream {
  readonly decisions: readonly StreamDecision[];
}

interface Memory {
  readonly seenMs: number;
  readonly seeding: Pace;
  readonly admission: Pace;
}

/** The manager's decisions about all streams. It exists only while this peer is the manager. */
export class StreamController {
  /** By the id of the stream. */
  #memories = new Map<string, Memory>();

  /** Returns the streams whose placement changes, or whose recording is finished. */
  reconcile(input: StreamInput): readonly StreamChange[] {
    const { nowMs, streams } = input;
    const fresh = (): Memory => ({ seenMs: nowMs, seeding: new Pace(nowMs), admission: new Pace(nowMs) });
    this.#memories = new Map(streams.map(({ stream: { id } }) => [id, this.#memories.get(id) ?? fresh()]));

    const placements = new Map(streams.map(({ placement }) => [placement.id, placement]));
    return streams.flatMap((placed) => {
      const finished = withFinishedRecording(placed, input.peers);
      if (finished !== undefined) return [{ ...finished, decisions: [] }];

      const others = [...placements.values()].filter(({ id }) => id !== placed.stream.id);
      const change = this.#decide(placed, others, input);
      placements.set(placed.stream.id, change.placement);
      return JSON.stringify(change.placement) === JSON.stringify(placed.placement) ? [] : [change];
    });
  }

  #decide(placed: PlacedStream, others: readonly StreamPlacement[], input: StreamInput): StreamChange {
    const { stream } = placed;
    const { nowMs, peers, mayAct } = input;
    const memory = this.#memories.get(stream.id)!;
    const isEarly = !input.isComplete && nowMs - memory.seenMs < videoPeersKnownMs;
    if (isEarly && placed.placement.coordinator === '') return { ...placed, decisions: [] };

    let placement = placeRoles(placed, { ...input, others, mayReplace: mayAct('streams') });
    const decisions = [...replacementsIn(placed, placement, peers)];
    for (const [loop, stepOf] of [
      ['seeding', seedingStep],
      ['admission', admissionStep],
    ] as const) {
      const step = stepOf({ stream, placement }, peers, memory[loop], nowMs);
      if (step === undefined || !mayAct(loop)) continue;
      memory[loop].onStep(nowMs);
      placement = step.placement;
      decisions.push(step.decision);
    }

    return { stream, placement, decisions };
  }
}
