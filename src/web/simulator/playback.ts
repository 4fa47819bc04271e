import { partitionPoint } from '../../foundation/base/index.ts';
import type { InteractiveRun, TraceLine } from '../../simulator/index.ts';
import { aheadMs, linesMax, messagesShownMax, scenesMax, stepEventsMax } from './limits.ts';

/** A message on its way, or just arrived. */
export interface Message {
  readonly from: string;
  readonly to: string;
  readonly sentMs: number;
  readonly heardMs: number;
  readonly text: string;
}

/**
 * A run in which time can go forward and back. It is computed a little ahead of the time that is shown. Computed scenes
 * are kept, and going back changes nothing. Interventions happen at the end of the computed time.
 */
export class Playback<Scene extends { readonly atMs: number }, Action> {
  readonly #run: InteractiveRun<Scene, Action>;
  readonly #lines: TraceLine[] = [];
  readonly #scenes: Scene[] = [];
  #shownMs = 0;
  /** Number of lines that have happened at the time that is shown. */
  #cursor = 0;

  constructor(run: InteractiveRun<Scene, Action>) {
    this.#run = run;
    this.#compute(0);
  }

  get shownMs(): number {
    return this.#shownMs;
  }

  /** The earliest time that is kept. */
  get firstMs(): number {
    return this.#scenes[0]!.atMs;
  }

  /** The end of the computed time. */
  get headMs(): number {
    return this.#run.nowMs;
  }

  /** Goes forward by this virtual time. */
  advance(ms: number): void {
    const toMs = this.#shownMs + ms;
    if (toMs + aheadMs > this.headMs) this.#compute(toMs + aheadMs);
    this.seek(toMs);
  }

  /** Goes to a time that is already computed. */
  seek(ms: number): void {
    this.#shownMs = Math.min(Math.max(ms, this.firstMs), this.headMs);
    this.#cursor = countUpTo(this.#lines, this.#shownMs);
  }

  /** Goes forward to the next line of the trace. */
  step(): void {
    for (let i = 0; this.#cursor >= this.#lines.length && i < stepEventsMax; i++) {
      this.#run.step();
      this.#remember();
    }

    const line = this.#lines[this.#cursor];
    if (line === undefined) return;

    this.#cursor++;
    this.#shownMs = line.atMs;
  }

  /** Intervenes in the run and shows the result. Returns the reason if it is impossible. */
  perform(action: Action): string | undefined {
    const refusal = this.#run.perform(action);
    this.#remember();
    this.seek(this.headMs);
    return refusal;
  }

  /** The violations in everything computed so far. */
  judge(): readonly string[] {
    return this.#run.judge();
  }

  /** The system at the time that is shown. */
  scene(): Scene {
    return this.#scenes[Math.max(0, countUpTo(this.#scenes, this.#shownMs) - 1)]!;
  }

  /** The latest lines at the time that is shown, the newest first. `kinds` selects lines; an empty set selects all. */
  lines(most: number, kinds: ReadonlySet<string>): readonly TraceLine[] {
    const found: TraceLine[] = [];
    for (let i = this.#cursor - 1; i >= 0 && found.length < most; i--) {
      const line = this.#lines[i]!;
      if (kinds.size === 0 || kinds.has(line.kind)) found.push(line);
    }
    return found;
  }

  /** Messages on their way at the time that is shown, and those that arrived less than `trailMs` earlier. */
  messages(trailMs: number): readonly Message[] {
    const found: Message[] = [];
    const first = countUpTo(this.#lines, this.#shownMs - trailMs);
    for (let i = first; i < this.#lines.length; i++) {
      const message = messageOf(this.#lines[i]!);
      if (message !== undefined && message.sentMs <= this.#shownMs) found.push(message);
    }
    return found.slice(-messagesShownMax);
  }

  #compute(toMs: number): void {
    this.#run.advanceTo(toMs);
    this.#remember();
  }

  #remember(): void {
    this.#lines.push(...this.#run.takeLines());
    this.#scenes.push(this.#run.snapshot());

    const surplus = this.#lines.length - linesMax;
    if (surplus > linesMax / 10) {
      this.#lines.splice(0, surplus);
      this.#cursor = Math.max(0, this.#cursor - surplus);
    }

    if (this.#scenes.length > scenesMax * 1.1) this.#scenes.splice(0, this.#scenes.length - scenesMax);
  }
}

/** Parses the message from the line of its arrival: `from @ time of sending  message`. */
function messageOf({ kind, peer, atMs, text }: TraceLine): Message | undefined {
  const parts = kind === 'hears' ? /^(\S+) @ (\d+\.\d+) +(.*)$/.exec(text) : null;
  return parts === null
    ? undefined
    : { from: parts[1]!, to: peer, sentMs: Number(parts[2]), heardMs: atMs, text: parts[3]! };
}

/** Number of moments that are not after `ms`. They must be sorted by time. */
function countUpTo(moments: readonly { readonly atMs: number }[], ms: number): number {
  return partitionPoint(moments, ({ atMs }) => atMs <= ms);
}
