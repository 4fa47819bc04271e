import { attempt, type Bytes } from '../../../foundation/base/index.ts';
import type { RestartFindings } from '../../volume/index.ts';
import { ReplacedBlocks } from './disk/replacedBlocks.ts';
import { damageLinesMax, incidentPollBeats } from './limits.ts';

const lossSummary = 'sectors were damaged, and no copy had their content';

/** Tells the operator about the damage that one copy meets. */
export class DamageLog {
  readonly #replaced: ReplacedBlocks;
  readonly #log: (line: string) => void;
  #beats = 0;
  #lines = 0;
  /** The last damage that no copy could undo, while its report is kept. */
  incident: string | undefined;

  constructor(base: string, log: (line: string) => void) {
    this.#replaced = new ReplacedBlocks(base);
    this.#log = log;
  }

  onRepair(peer: string, offset: number): void {
    this.#print(`The copy on ${peer} was damaged at byte ${offset}, and was repaired. Check that disk.`);
  }

  onLoss(peer: string, offset: number, bytes: Bytes): void {
    const line = `The copy on ${peer} is damaged at byte ${offset}, and no other copy has that sector. Reading it fails until it is overwritten.`;
    this.#print(line);

    if (this.incident === undefined) attempt(() => this.#replaced.addIncident(lossSummary, line));
    this.incident ??= this.#replaced.lastIncident;
    attempt(() => this.#replaced.keepSector(offset, bytes));
  }

  /** A crash leaves differences on good disks too, so they are no incident. */
  onRestartCheck(peer: string, { witness, isComplete, replacedCount, undecided }: RestartFindings): void {
    const subject = `After its restart, the copy on ${peer}`;
    const cause = 'The cause is unsynced writes or damage.';

    if (replacedCount > 0) this.#log(`${subject} took ${replacedCount} of its extents from ${witness}. ${cause}`);
    if (undecided.length > 0)
      this.#log(
        `${subject} differed from ${witness} in ${undecided.length} of its extents, without a majority. ${cause}`,
      );
    if (!isComplete) this.#log(`${subject} could not be compared with ${witness}. Its last writes are not verified.`);
  }

  onHeartbeat(): void {
    if (this.#beats++ % incidentPollBeats !== 0) return;

    this.#lines = 0;
    this.incident = this.#replaced.lastIncident;
  }

  #print(line: string): void {
    if (this.#lines++ < damageLinesMax) this.#log(line);
  }
}
