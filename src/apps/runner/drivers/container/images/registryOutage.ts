/** The registry is down or over its limit. Any other error, such as a wrong password, needs a person. */
const outagePattern =
  /dial tcp|connection re|no such host|timeout|EOF|too ?many ?requests|has stopped sending|status[^"]*\b(429|5\d\d)\b/i;

/** A tag that could not be looked up, although an image of it is stored. */
export interface FailedLookUp {
  readonly reference: string;
  readonly message: string;
  readonly mayUseStored: boolean | undefined;
}

/** Returns the line that says that the stored image is used. Throws unless that was requested, because the tag may have moved. */
export function storedImageLine({ reference, message, mayUseStored }: FailedLookUp): string {
  if (!outagePattern.test(message)) throw new Error(message);
  if (mayUseStored) return `${reference} stays as it was last pulled, because its registry does not answer: ${message}`;

  throw new Error(
    `${reference} cannot be checked, because its registry does not answer: ${message.replace(/\.$/, '')}. To use the image that was last pulled, deploy with --stored-images`,
  );
}
