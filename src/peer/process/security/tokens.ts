import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import { appNamePattern } from '../../../apps/hosting/document/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { passwordBytes, type TokenReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { tokensMax } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { isRehearsalName } from '../workflows/index.ts';

/** A login that is limited to some applications, as its record has it. */
export interface Token extends TokenReport {
  /** The SHA-256 of its secret, in hex. */
  readonly secretHash: string;
}

export const tokenNamePattern = /^[a-z0-9][\w.-]{0,63}$/i;

const { tokens } = systemRecords;

/** Whether a text names one application, or with a final `*` all that begin like it. */
export function isAppPattern(text: string): boolean {
  return text === '*' || appNamePattern.test(text.replace(/\*$/, 'a'));
}

export function coversApp({ apps }: Pick<Token, 'apps'>, app: string): boolean {
  // TOKEN-1: a copy has the data and the secrets of any application.
  if (isRehearsalName(app)) return apps.includes('*');

  const matches = (pattern: string): boolean =>
    pattern.endsWith('*') ? app.startsWith(pattern.slice(0, -1)) : app === pattern;

  return appNamePattern.test(app) && apps.some(matches);
}

/** The tokens of the system. No peer keeps a copy, so a revoked one fails everywhere at once. */
export class Tokens {
  readonly #records: RecordStore;

  constructor(records: RecordStore) {
    this.#records = records;
  }

  /** Returns the secret. An expired token of that name is replaced. */
  async create(token: TokenReport): Promise<Result<string, string>> {
    const secret = randomBytes(passwordBytes).toString('base64url');

    const done = await this.#records.transact(async (tx) => {
      const all = await tx.list(tokens);
      const known = all.get(token.name);
      if (known !== undefined && known.expiresMs > token.createdMs)
        return failure(`there is a token ${token.name} already. Revoke it, or choose another name`);
      if (known === undefined && all.size >= tokensMax)
        return failure(`a system has at most ${tokensMax} tokens. Revoke one first`);

      tx.put(tokens.at(token.name), { ...token, secretHash: hash('sha256', secret) });
      return success(secret);
    });

    return done.ok ? done.value : done;
  }

  async list(): Promise<Result<readonly TokenReport[], string>> {
    const all = await this.#records.list(tokens);
    return all.ok ? success([...all.value.values()].map(({ secretHash: _hash, ...report }) => report)) : all;
  }

  /** Returns false if there is none. */
  revoke(name: string): Promise<Result<boolean, string>> {
    return this.#records.transact(async (tx) => {
      const isKnown = tokenNamePattern.test(name) && (await tx.get(tokens.at(name))) !== undefined;
      if (isKnown) tx.delete(tokens.at(name));

      return isKnown;
    });
  }

  /** Returns the token with this secret, also an expired one; undefined if there is none. */
  async find(name: string, secret: string): Promise<Result<Token | undefined, string>> {
    if (!tokenNamePattern.test(name)) return success(undefined);

    const found = await this.#records.get(tokens.at(name));
    if (!found.ok || found.value === undefined) return found;

    const isRight = timingSafeEqual(Buffer.from(found.value.secretHash), Buffer.from(hash('sha256', secret)));
    return success(isRight ? found.value : undefined);
  }
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    tokens: Token;
  }
}
