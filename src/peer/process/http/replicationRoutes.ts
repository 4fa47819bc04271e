import type { Hono } from 'hono';
import type { Key, Result } from '../../../base/index.ts';
import { degreesAllowed } from '../../../cell/index.ts';
import type { DegreeReport } from '../../../httpApi/index.ts';
import { keyBytesMax } from '../../../state/index.ts';
import { usableKeys } from './access/httpAccess.ts';
import { keyOfText, textOfKey, tooLongKey } from './keyText.ts';

/** Reads and changes the replication factors of prefixes. */
export interface ReplicationAdmin {
  degrees(): Promise<readonly DegreeReport[]>;
  /** Sets the number of replicas for keys with the prefix. 0 removes the setting. */
  setDegree(prefix: Key, replicas: number): Promise<Result<undefined, string>>;
}

/**
 * `GET /replicas` lists the replication factors of all prefixes, `GET /replicas?prefix=PREFIX` that of one.
 * `POST /replicas?prefix=PREFIX&n=N` sets it, and 0 removes it. `usual` returns the number for all other keys.
 */
export function addDegreeRoutes(app: Hono, keeper: ReplicationAdmin, usual: () => Promise<number>): void {
  app.get('/replicas', async (context) => {
    const wanted = context.req.query('prefix');
    const isUsable = usableKeys(context);
    const all = (await keeper.degrees()).filter(({ prefix }) => prefix === '' || isUsable(keyOfText(prefix)));
    // The same prefix can be written in several ways.
    const prefixes = all.filter(({ prefix }) => wanted === undefined || keyOfText(prefix) === keyOfText(wanted));
    return context.json({ usual: await usual(), prefixes });
  });
  app.post('/replicas', async (context) => {
    const { prefix = '', n = '' } = context.req.query();
    const replicas = Number(n);
    if (n === '' || ![0, ...degreesAllowed].includes(replicas)) {
      const numbers = degreesAllowed.join(', ');
      return context.text(
        `Invalid n: ${n}. Use POST /replicas?prefix=PREFIX&n=N with ${numbers}, or 0 to remove the setting.\n`,
        400,
      );
    }
    const key = keyOfText(prefix);
    if (key.length > keyBytesMax) return context.text(tooLongKey, 400);
    const outcome = await keeper.setDegree(key, replicas);
    const keys = key === '' ? 'all keys' : `keys with the prefix ${textOfKey(key)}`;
    if (!outcome.ok) return context.text(`Not all cells for ${keys} have the setting yet: ${outcome.error}.\n`, 503);
    const text =
      replicas === 0
        ? `There is no setting for ${keys} now`
        : `The setting for ${keys} is ${replicas === 1 ? 'one replica' : `${replicas} replicas`} now`;
    return context.text(`${text}. selfman status shows the progress.\n`);
  });
}
