import { readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../../../base/index.ts';

/**
 * Identifies one run of a process. The process id alone does not: ids are reused after a restart, and each container
 * counts its own from 1.
 */
export interface ProcessMark {
  readonly processId: number;
  /** Start time in clock ticks since the machine booted. */
  readonly startTicks: number;
  /** The boot of the machine and the container to which the process id belongs. */
  readonly numberedBy: string;
}

/** The mark of this process; undefined on platforms without /proc. */
export function ownMark(): ProcessMark | undefined {
  const startTicks = startTicksOf(process.pid);
  const numberedBy = numbering();
  return startTicks === undefined || numberedBy === undefined
    ? undefined
    : { processId: process.pid, startTicks, numberedBy };
}

/**
 * Whether the process still runs; `unknown` if its id belongs to another container or an earlier boot of the machine.
 */
export function stateOf(mark: ProcessMark): 'runs' | 'ended' | 'unknown' {
  if (mark.numberedBy !== numbering()) return 'unknown';
  return startTicksOf(mark.processId) === mark.startTicks ? 'runs' : 'ended';
}

/**
 * The boot and the container of this process; undefined without /proc, or if /proc is that of another container, where
 * this process has another id.
 */
function numbering(): string | undefined {
  return attempt(() => {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return readlinkSync('/proc/self') === `${process.pid}` ? `${boot} ${readlinkSync('/proc/self/ns/pid')}` : undefined;
  });
}

function startTicksOf(processId: number): number | undefined {
  return attempt(() => {
    const line = readFileSync(`/proc/${processId}/stat`, 'latin1');
    // The program's name is in parentheses and may contain anything. The start time is the 20th field after it.
    return Number(line.slice(line.lastIndexOf(')') + 2).split(' ')[19]);
  });
}
