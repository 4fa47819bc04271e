import type { Assignment } from '../../apps/hosting/index.ts';
import { previewName } from './applications.ts';
import type { Machine } from './machine.ts';
import type { RunLog } from './runLog.ts';

/** The process of a job or a release command. */
interface RunProcess {
  readonly task: Assignment;
  readonly machine: Machine;
  /** On the monotonic clock. */
  readonly beganMs: number;
  isRunning(): boolean;
}

/** Checks the processes of runs as they really begin, regardless of the records. */
export class RunWatch {
  readonly #log: RunLog;
  #processes: readonly RunProcess[] = [];

  constructor(log: RunLog) {
    this.#log = log;
  }

  onBegin(process: RunProcess): void {
    const running = this.#processes.filter((one) => one.isRunning());
    const name = nameOf(process);
    this.#processes = [...running, process];

    for (const { machine, beganMs } of running.filter((one) => nameOf(one) === name)) {
      if (machine.pausedUntilMs > beganMs) this.#log.noteLimit('OPS-3: a run has begun beside one on a paused machine');
      else this.#log.violate(`OPS-3: a run of ${name} has begun before its predecessor had ended`);
    }

    if (process.task.app === previewName && !process.task.id.startsWith('prepare@'))
      this.#log.violate('OPS-11: a job of production has run in a preview');
  }
}

/** Returns a name such as `shop.report`, or `shop.prepare` for a release command. */
function nameOf({ task }: RunProcess): string {
  return `${task.app}.${task.id.split('@')[0]}`;
}
