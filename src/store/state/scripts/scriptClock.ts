import { programMicrosMin, scriptClockLeadMsMax } from '../limits.ts';

/**
 * Gives each script of a cell a later microsecond for TIME (SCRIPT-6). It is no part of the replicated state: the value
 * lies in the millisecond of the script's entry, and a new leader begins after the last millisecond of its log.
 */
export class ScriptClock {
  #nextMicros = 0;

  /** The lowest log time of an entry in which another program may run. */
  get entryMsMin(): number {
    return Math.floor((this.#nextMicros + programMicrosMin) / 1000);
  }

  /** `latestMs`: the time of the last entry. `nowMs` limits the values that reads got while this replica followed. */
  onLeading(latestMs: number, nowMs: number): void {
    const keptMicros = Math.min(this.#nextMicros, (nowMs + 1) * 1000);
    this.#nextMicros = Math.max(keptMicros, (latestMs + 1) * 1000);
  }

  /** Returns microseconds since 1970. */
  take(nowMs: number): number {
    const nowMicros = Math.floor(nowMs) * 1000;
    if (this.entryMsMin > nowMs + scriptClockLeadMsMax) return nowMicros;

    const micros = Math.max(this.#nextMicros, nowMicros);
    this.#nextMicros = micros + 1;
    return micros;
  }
}
