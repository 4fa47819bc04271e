import { writeFileSync } from 'node:fs';
import { type RunOptions, type RunReport, spaceTimeDiagram } from '../../simulator/index.ts';

export interface ShowFlags {
  readonly trace?: boolean;
  readonly only?: readonly string[];
  readonly peer?: readonly string[];
  readonly until?: number;
  readonly untilEvent?: number;
  readonly svg?: string;
}

export interface RunFlags extends ShowFlags {
  readonly seed: number;
  readonly seeds: number;
  readonly shrink?: boolean;
  readonly save?: string;
  readonly replay?: string;
}

export function isTraceWanted({ trace, only, peer, until, untilEvent, svg }: ShowFlags): boolean {
  return [trace, only, peer, until, untilEvent, svg].some((flag) => flag !== undefined);
}

export function optionsOf(flags: ShowFlags): RunOptions {
  const { only: kinds, peer: peers, until: ms, untilEvent: event } = flags;
  return {
    trace: isTraceWanted(flags) ? { ...(kinds && { kinds }), ...(peers && { peers }) } : undefined,
    until: { ...(ms !== undefined && { ms }), ...(event !== undefined && { event }) },
  };
}

/** The parts of a run report that are shown. */
export type Shown = Pick<RunReport, 'trace' | 'isStopped' | 'simulatedMs' | 'traceHash'>;

/** Prints or draws the trace of a run. Returns true if the run was stopped early, so that its checks say nothing. */
export function showTrace({ trace, isStopped, simulatedMs, traceHash }: Shown, svg: string | undefined): boolean {
  if (svg === undefined) for (const line of trace) console.log(line);
  else writeFileSync(svg, spaceTimeDiagram(trace));
  if (isStopped) {
    console.log(`\nstopped at ${simulatedMs.toFixed(3)} ms, not checked; trace hash so far: ${traceHash}`);
  }
  return isStopped;
}
