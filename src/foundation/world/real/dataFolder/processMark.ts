import { readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../../../base/index.ts';

/** Positions in `/proc/PID/stat`, counted from the field after the program's name. */
const statFields = { state: 0, threads: 17, startTicks: 19 };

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

/** Undefined if the process has ended, even if its parent has not reaped it yet. */
function startTicksOf(processId: number): number | undefined {
  return attempt(() => {
    const line = readFileSync(`/proc/${processId}/stat`, 'latin1');
    // The program's name is in parentheses and may contain anything.
    const fields = line.slice(line.lastIndexOf(')') + 2).split(' ');

    // The main thread can be a zombie while other threads still write.
    const hasEnded = fields[statFields.state] === 'Z' && fields[statFields.threads] === '1';
    return hasEnded ? undefined : Number(fields[statFields.startTicks]);
  });
}
