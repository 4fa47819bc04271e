import { list, MalformedError, type Schema, varint } from '../../foundation/base/index.ts';

/** How a cell votes on its part of a transaction over several cells. */
export interface Preparation {
  /** The vote waits while another transaction holds a lock. Otherwise the vote is `busy`. */
  readonly waits: boolean;
  /**
   * For transactions that are committed together and write the same keys one after the other: the number of commands of
   * each. The n-th one writes versions that are higher by n. Empty for a single transaction. Needs feature level 1.
   */
  readonly steps: readonly number[];
  /** The vote is `busy`. The leader sets this while a backup pins the cells. Needs `levelFor.votePauses`. */
  readonly isDeclined?: true;
  /** The commands are separate ones of pipelines, and each must behave as it does alone. Needs `levelFor.runs`. */
  readonly isRun?: true;
}

const hasWaits = 1;
const hasSteps = 2;
const hasDeclined = 4;
const hasRun = 8;
const stepCounts = list(varint);

/** One byte, as before steps were introduced, followed by the steps if there are any. */
export const preparation: Schema<Preparation> = {
  write: (writer, { waits, steps, isDeclined, isRun }) => {
    const marks = (isDeclined ? hasDeclined : 0) + (isRun ? hasRun : 0);
    writer.u8((waits ? hasWaits : 0) + (steps.length > 0 ? hasSteps : 0) + marks);
    if (steps.length > 0) stepCounts.write(writer, steps);
  },
  read: (reader) => {
    const has = reader.u8();
    if (has > hasWaits + hasSteps + hasDeclined + hasRun) throw new MalformedError(`a preparation begins with ${has}`);

    let how: Preparation = {
      waits: (has & hasWaits) !== 0,
      steps: (has & hasSteps) === 0 ? [] : stepCounts.read(reader),
    };
    if ((has & hasDeclined) !== 0) how = { ...how, isDeclined: true };
    if ((has & hasRun) !== 0) how = { ...how, isRun: true };
    return how;
  },
};
