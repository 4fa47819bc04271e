import { locationOf, stateIdPattern } from '../../management/backup/index.ts';
import { sinceMsOf } from '../apps/appLogs.ts';
import { Exit } from '../core/exit.ts';

/** Returns the value of `--bucket-at`: the id of a state, or milliseconds since 1970. `address`: the repository. */
export function bucketTimeOf(text: string | undefined, address: string): number | string | undefined {
  if (text === undefined) return undefined;
  if (locationOf(address)?.login === undefined)
    throw new Exit(2, '--bucket-at needs a repository in a bucket. A path has no past state.');

  if (stateIdPattern.test(text)) return text;
  return Math.max(0, Math.floor(sinceMsOf(text, Date.now(), '--bucket-at')));
}
