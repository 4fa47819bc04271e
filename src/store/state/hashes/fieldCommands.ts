import type { Key } from '../../../foundation/base/index.ts';
import {
  type CommandOf,
  type Edit,
  type Expiry,
  fieldExpiryMsMax,
  type PlainAnswer,
  type SimpleAnswer,
} from '../../command/index.ts';
import { Collection } from '../collections/collection.ts';
import { valuesOf, wrongType } from '../collections/collectionReads.ts';
import { fieldCauses } from '../commands/causes.ts';
import { expiryHolds, lifetimeOf, resolveExpiry } from '../commands/expiryRules.ts';
import { noExpiry } from '../item.ts';
import { purgedPerExpiry } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { validateEdit, validateGrowth } from '../validation.ts';
import { FieldExpiries } from './fieldExpiries.ts';

type FieldCommand = CommandOf<'expireFields' | 'getAndExpireFields' | 'putFields'>;

const missing: PlainAnswer = { kind: 'missing' };
const notDone: PlainAnswer = { kind: 'notDone' };

export function fieldLifetimes(data: StateData, { key, names }: CommandOf<'fieldLifetimes'>): SimpleAnswer {
  const hash = Collection.of(data, key, 'hash');
  if (hash === undefined) return wrongType;

  const expiries = new FieldExpiries(data, hash);
  const answers = names.map((name) => {
    const row = hash.rowOf(name);
    return hash.get(row) === undefined || expiries.hasExpired(row) ? missing : lifetimeOf(data, expiries.of(row));
  });

  return { kind: 'many', answers };
}

export function editFields(data: StateData, command: FieldCommand): SimpleAnswer {
  const hash = Collection.of(data, command.key, 'hash');
  return hash === undefined ? wrongType : new FieldEdit(data, hash).execute(command);
}

/** Prepares an edit that knows nothing of expiries. An overwritten field loses its expiry, and a counter keeps it. */
export function prepareEdit(data: StateData, hash: Collection, edit: Edit): void {
  const expiries = new FieldExpiries(data, hash);
  const names = namesOf(edit);
  expiries.removeExpiredOf(names);

  const dropsExpiries = edit.kind === 'remove' || (edit.kind === 'add' && !edit.whenAbsent);
  if (dropsExpiries) for (const name of names) expiries.set(name, noExpiry);

  expiries.close();
}

function namesOf(edit: Edit): readonly Key[] {
  if (edit.kind === 'add') return edit.elements.map(({ name }) => name);
  if (edit.kind === 'remove') return edit.names;

  return 'name' in edit ? [edit.name] : [];
}

/** One command that changes expiries of fields. */
class FieldEdit {
  readonly #data: StateData;
  readonly #hash: Collection;
  readonly #expiries: FieldExpiries;
  readonly #causes = new Set<string>();

  constructor(data: StateData, hash: Collection) {
    this.#data = data;
    this.#hash = hash;
    this.#expiries = new FieldExpiries(data, hash);
  }

  execute(command: FieldCommand): SimpleAnswer {
    const names = command.kind === 'putFields' ? command.fields.map(({ name }) => name) : command.names;
    this.#expiries.removeExpiredOf(names);
    if (this.#hash.isChanged) this.#causes.add(fieldCauses.expired);

    const answer = this.#change(command);

    // So fields never expire faster than they are removed.
    const mayPurge = this.#causes.has(fieldCauses.limited);
    if (mayPurge && this.#expiries.removeExpired(purgedPerExpiry * names.length) > 0)
      this.#causes.add(fieldCauses.expired);

    this.#data.cause = [...this.#causes].join(' ');
    this.#expiries.close();
    this.#hash.close();
    this.#data.cause = undefined;
    return answer;
  }

  #change(command: FieldCommand): SimpleAnswer {
    if (command.kind === 'putFields') return this.#put(command);
    if (command.kind === 'getAndExpireFields') return this.#getAndExpire(command);

    const expiresAtMs = this.#resolve(command.expiry);
    const answers = command.names.map((name) => {
      const row = this.#hash.rowOf(name);
      if (this.#hash.get(row) === undefined) return missing;

      return expiryHolds(command.when, this.#expiries.of(row), expiresAtMs) ? this.#expire(name, expiresAtMs) : notDone;
    });

    return { kind: 'many', answers };
  }

  #getAndExpire({ names, expiry }: CommandOf<'getAndExpireFields'>): SimpleAnswer {
    const values = valuesOf(this.#data, this.#hash, names);
    if (values.kind !== 'many' || expiry.kind === 'keep') return values;

    // A field that is named twice may be gone the second time.
    const expiresAtMs = this.#resolve(expiry);
    const answers = names.map((name, i) => {
      if (this.#hash.lookUp(name) === undefined) return missing;

      this.#expire(name, expiresAtMs);
      return values.answers[i]!;
    });

    return { kind: 'many', answers };
  }

  #put({ key, fields, expiry, when }: CommandOf<'putFields'>): SimpleAnswer {
    const hash = this.#hash;
    const does = { kind: 'add', elements: fields, whenAbsent: false } as const;
    const refused =
      validateEdit({ kind: 'collectionEdit', key, of: 'hash', does }, this.#data.level) ??
      validateGrowth(hash.count, does);
    if (refused !== undefined) return refused;

    const isAsWanted = ({ name }: { name: Key }) => (hash.lookUp(name) !== undefined) === (when === 'allPresent');
    if (when !== 'always' && !fields.every(isAsWanted)) return notDone;

    this.#causes.add(fieldCauses.written);
    for (const { name, value } of fields) {
      hash.put(name, value);
      if (expiry.kind === 'never') this.#expiries.set(name, noExpiry);
      else if (expiry.kind !== 'keep') this.#expire(name, this.#resolve(expiry));
    }

    return { kind: 'ok', version: this.#data.version };
  }

  #resolve(expiry: Expiry): number {
    const atMs = resolveExpiry(this.#data, expiry);
    return atMs === noExpiry ? atMs : Math.min(atMs, fieldExpiryMsMax);
  }

  /** The field must exist. */
  #expire(name: Key, expiresAtMs: number): PlainAnswer {
    const row = this.#hash.rowOf(name);

    if (expiresAtMs <= this.#data.timeMs) {
      this.#causes.add(fieldCauses.removed);
      this.#expiries.remove(row);
      return lifetimeOf(this.#data, expiresAtMs);
    }

    if (expiresAtMs !== noExpiry) this.#causes.add(fieldCauses.limited);
    else if (this.#expiries.of(row) !== noExpiry) this.#causes.add(fieldCauses.persisted);

    this.#expiries.set(name, expiresAtMs);
    return { kind: 'ok', version: this.#data.version };
  }
}
