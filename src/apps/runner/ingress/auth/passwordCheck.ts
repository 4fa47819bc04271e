import { createHmac, randomBytes } from 'node:crypto';
import type { RouteLogin } from '../../../hosting/index.ts';
import { passwordFormOf } from '../../../hosting/service/index.ts';
import type { Credentials } from './credentials.ts';
import { Guesses } from './guesses.ts';
import { HashThread } from './hashThread.ts';
import { verdictsMax } from './limits.ts';

/** `limited`: its client has guessed too often. `busy`: too many checks wait. */
export type Verdict =
  { readonly kind: 'valid' | 'invalid' | 'busy' } | { readonly kind: 'limited'; readonly waitMs: number };

const keyBytes = 32;

/** Checks logins. A browser repeats its login with each request, so each one is hashed and counted only once. */
export class PasswordCheck {
  readonly #key = randomBytes(keyBytes);
  readonly #thread = new HashThread();
  readonly #guesses = new Guesses();
  /** By the digests of logins. Invalid ones are apart, so that they cannot displace valid ones. */
  readonly #valid = new Set<string>();
  readonly #invalid = new Set<string>();
  readonly #pending = new Map<string, Promise<Verdict>>();
  /** The newest pending check of each client. */
  readonly #lastChecks = new Map<string, Promise<Verdict>>();

  /** `client`: the name under which guesses are limited. */
  verdictOn(given: Credentials, logins: readonly RouteLogin[], client: string): Verdict | Promise<Verdict> {
    // This comes before the known logins, or a client could go on guessing those.
    const waitMs = this.#guesses.waitMsOf(client, performance.now());
    if (waitMs > 0) {
      // Checks under way count as guesses until they turn out valid.
      const last = this.#lastChecks.get(client);
      return last?.then(() => this.verdictOn(given, logins, client)) ?? { kind: 'limited', waitMs };
    }

    // An unknown name takes as long as a known one.
    const login = logins.find(({ name }) => name === given.name) ?? logins[0];
    if (login === undefined) return { kind: 'invalid' };

    const id = this.#digestOf(JSON.stringify([login, given]));
    if (this.#valid.has(id)) return { kind: 'valid' };
    if (this.#invalid.has(id)) return { kind: 'invalid' };

    return this.#pending.get(id) ?? this.#check(id, given, login, client);
  }

  #check(id: string, given: Credentials, login: RouteLogin, client: string): Verdict | Promise<Verdict> {
    const expected = login.hash ?? login.secret;
    const form = passwordFormOf(expected);
    const isHashed = form === 'bcrypt' || form === 'apr1';
    const takeBack = this.#guesses.count(client, performance.now());

    // The guess counts, because the answer says that this is none of the known logins.
    if (isHashed && this.#thread.isFull) return { kind: 'busy' };

    const conclude = (isMatch: boolean): Verdict => {
      const isValid = isMatch && login.name === given.name;
      if (isValid) takeBack();

      remember(isValid ? this.#valid : this.#invalid, id);
      return { kind: isValid ? 'valid' : 'invalid' };
    };

    // The time of comparing keyed digests says nothing about the password.
    if (!isHashed) return conclude(form === 'plain' && this.#digestOf(expected) === this.#digestOf(given.password));

    const verdict: Promise<Verdict> = this.#thread
      .isMatch({ form, hash: expected, password: given.password })
      .then(conclude)
      .finally(() => {
        this.#pending.delete(id);
        if (this.#lastChecks.get(client) === verdict) this.#lastChecks.delete(client);
      });

    this.#pending.set(id, verdict);
    this.#lastChecks.set(client, verdict);
    return verdict;
  }

  #digestOf(text: string): string {
    return createHmac('sha256', this.#key).update(text).digest('base64');
  }
}

function remember(ids: Set<string>, id: string): void {
  if (ids.size >= verdictsMax) ids.delete(ids.values().next().value!);
  ids.add(id);
}
