import { reasonLengthMax, resticVersionMin } from './limits.ts';

const versionPattern = /^restic (\d+)\.(\d+)\S*/;

/** `incomplete`: restic could not read some files, but has made a snapshot. */
type Kind =
  | 'no program'
  | 'no bucket'
  | 'no repository'
  | 'wrong key'
  | 'locked'
  | 'incomplete'
  | 'missing file'
  | 'damaged'
  | 'other';

/** A failure of restic. The message is a clause without a full stop, and has no secret. */
export class RepositoryError extends Error {
  readonly kind: Kind;

  constructor(kind: Kind, message: string) {
    super(message);
    this.kind = kind;
  }
}

const noBucket = 'The specified bucket does not exist';
const missingFile = /(?:Load\(<(?:data|index)\/|pack )([\da-f]{8}).*(?:no such file|does not exist)/;
/** The snapshot, the index or the pack is not what it should be. Versions of restic differ in their words. */
const damagedData = [
  /ciphertext verification failed|(?:invalid|wrong) data returned|(?:hash|ID) does not match/,
  /not found in (?:repository|index)|[Uu]nknown blob|no matching ID found|failed to load snapshot.*(?:not exist|no such)/,
  /unexpected EOF|ReadFull: EOF|file.(?:is.)?too.short/,
];
const retry = /retrying after/;
const missingLock = /Load\(<lock\/.*(?:no such file|does not exist)/;
const notFoundCode = 127;
const incompleteCode = 3;

/** Whether the retries of restic are in vain. Newer versions would go on for a quarter of an hour. */
export function isFinal(errors: string): boolean {
  return errors.includes(noBucket) || missingFile.test(errors);
}

/** Whether restic tries to read a lock that is gone. */
export function isLockGone(errors: string): boolean {
  return missingLock.test(errors);
}

/** Returns an error unless the output of `restic version` names a version that is recent enough, or none. */
export function versionErrorOf(output: string): RepositoryError | undefined {
  return isOlderThan(resticVersionMin, output) ? tooOld(versionPattern.exec(output)![0]) : undefined;
}

/** `output`: that of `restic version`. An unknown version counts as new. */
export function isOlderThan(version: { readonly major: number; readonly minor: number }, output: string): boolean {
  const [, major, minor] = versionPattern.exec(output) ?? [];

  return (Number(major) - version.major || Number(minor) - version.minor) < 0;
}

function tooOld(program: string): RepositoryError {
  const { major, minor } = resticVersionMin;
  return new RepositoryError('no program', `${program} is too old. Install version ${major}.${minor} or later`);
}

/** Version 0.14 ends with code 1 for most failures, so the text decides. */
export function errorOf(code: number | null, errors: string, repository: string): RepositoryError {
  if (code === notFoundCode)
    return new RepositoryError('no program', 'restic is missing. Install it (apt install restic, or apk add restic)');
  if (errors.includes('wrong password or no key found'))
    return new RepositoryError('wrong key', `the key does not open the repository ${repository}`);
  if (errors.includes('repository is already locked'))
    return new RepositoryError('locked', `another program has locked the repository ${repository}`);
  if (errors.includes('unsupported repository version')) return tooOld('restic');
  if (errors.includes(noBucket))
    return new RepositoryError(
      'no bucket',
      `there is no repository at ${repository}, because its bucket does not exist. Check the name, or create the bucket`,
    );
  if (/unable to open config file.*(does not exist|no such file)|repository does not exist/.test(errors))
    return new RepositoryError('no repository', `there is no repository at ${repository}`);

  const file = missingFile.exec(errors)?.[1];
  if (file !== undefined)
    return new RepositoryError('missing file', `the repository ${repository} lacks its file ${file}`);

  const reason = reasonIn(errors) ?? 'it was killed';
  const kind = code === incompleteCode ? 'incomplete' : isDamage(errors) ? 'damaged' : 'other';
  return new RepositoryError(kind, `restic failed at ${repository}: ${reason}`);
}

/** A connection that breaks gives the same words as a file that is cut short, but a retry gets past it. */
function isDamage(errors: string): boolean {
  return errors.split('\n').some((line) => !retry.test(line) && damagedData.some((pattern) => pattern.test(line)));
}

/** The first error is the cause of the others. */
export function reasonIn(errors: string): string | undefined {
  const lines = errors.split('\n').filter((line) => line.trim() !== '');
  const first = lines.find((line) => /fatal|error|fail|could not/i.test(line)) ?? lines[0];
  return first
    ?.replace(/^Fatal: |\p{C}/gu, '')
    .slice(0, reasonLengthMax)
    .replace(/\.$/, '');
}
