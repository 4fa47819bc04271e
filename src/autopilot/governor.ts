import { usualReplicas } from '../cell/index.ts';
import type { LoopName } from './loop.ts';
import { effectiveSettings } from './policy/effectiveSettings.ts';
import type { GivenSettings } from './policy/flatSettings.ts';
import type { PolicyRecord } from './policy/policyRecord.ts';
import type { Settings } from './policy/settings.ts';
import type { RecordCalls, StoredRecord } from './records/recordCalls.ts';
import { holdsKey, orderKey, originKey, policyKey, restrictionsKey } from './records/recordKeys.ts';
import type { Restriction } from './records/restrictions.ts';

/** What the duties have set for all peers. */
export interface Orders {
  /** The number of copies of cells without one of their own. */
  readonly replicas: number;
  /** The bands of peers, if they are wider than normal. */
  readonly bands: Readonly<Record<string, number>>;
  /** Loops that only advise, and until when, in milliseconds since 1970. */
  readonly demoted: Readonly<Record<string, number>>;
}

const noOrders: Orders = { replicas: usualReplicas, bands: {}, demoted: {} };

/** The orders in the value of their record, which may be missing. */
export function ordersIn(value: unknown): Orders {
  return { ...noOrders, ...(value as Partial<Orders> | undefined) };
}

/** What this peer has to follow now, from the records that are the same for all peers. */
export interface Rules {
  readonly settings: Settings;
  readonly held: ReadonlySet<string>;
  readonly isInherited: boolean;
  readonly orders: Orders;
}

/**
 * Follows the records of the system: its policy, the loops that an operator holds, and the orders of the duties. Until
 * they can be read, the last ones hold.
 */
export class Governor {
  readonly #calls: RecordCalls;
  readonly #options: GivenSettings;
  rules: Rules;
  restrictions: readonly Restriction[] = [];
  /** Whether the records were read at least once since the start. */
  isInformed = false;

  /** `options`: settings from the command line of this peer. They hold until the policy says something else. */
  constructor(calls: RecordCalls, options: GivenSettings) {
    this.#calls = calls;
    this.#options = options;
    const { settings } = effectiveSettings({}, options);
    this.rules = { settings, held: new Set(), isInherited: true, orders: noOrders };
  }

  /** Reads the records, and calls `changed` if they differ from the last ones. `done` is called in any case. */
  read(changed: (rules: Rules) => void, done: (isRead: boolean) => void = () => undefined): void {
    this.#calls.read([policyKey, holdsKey, originKey, orderKey, restrictionsKey], (records) => {
      if (records === undefined) return done(false);
      this.restrictions = (records[4]?.value as readonly Restriction[] | undefined) ?? [];
      const rules = this.#rulesIn(records);
      const isSame = this.isInformed && JSON.stringify(plain(rules)) === JSON.stringify(plain(this.rules));
      this.isInformed = true;
      this.rules = rules;
      if (!isSame) changed(rules);
      done(true);
    });
  }

  #rulesIn([policy, holds, origin, orders]: readonly StoredRecord[]): Rules {
    const values = (policy?.value as PolicyRecord | undefined)?.values;
    return {
      settings: effectiveSettings(values ?? {}, this.#options).settings,
      held: new Set((holds?.value as readonly LoopName[] | undefined) ?? []),
      isInherited: origin?.value === undefined && values === undefined,
      orders: ordersIn(orders?.value),
    };
  }
}

function plain({ held, ...rules }: Rules): object {
  return { ...rules, held: [...held].sort() };
}
