/** Why data was not saved, as sentences for people. */
export class SavingError extends Error {
  /** The caller chose a file that cannot be written. */
  readonly isUsage: boolean;

  constructor(message: string, isUsage = false) {
    super(message);
    this.isUsage = isUsage;
  }
}
