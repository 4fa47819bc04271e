import { usualReplicas } from '../../store/cell/index.ts';
import { type RecordClient, systemRecords } from '../../store/records/index.ts';
import type { LoopName } from './loop.ts';
import { effectiveSettings } from './policy/effectiveSettings.ts';
import type { GivenSettings } from './policy/flatSettings.ts';
import type { Settings } from './policy/settings.ts';
import type { Quarantine } from './quarantine/quarantines.ts';
import type { Restriction } from './records/restrictions.ts';

/** Settings that the manager's loops have chosen for all peers. */
export interface Orders {
  /** The number of copies of cells without one of their own. */
  readonly replicas: number;
  /** The bands of peers, if they are wider than normal. */
  readonly bands: Readonly<Record<string, number>>;
  /** Loops that only advise, and until when, in milliseconds since 1970. */
  readonly demoted: Readonly<Record<string, number>>;
  /** Missing until a peer is quarantined. */
  readonly quarantines?: readonly Quarantine[];
}

const noOrders: Orders = { replicas: usualReplicas, bands: {}, demoted: {} };

/** The orders in the value of their record, which may be missing. */
export function ordersIn(value: Partial<Orders> | undefined): Orders {
  return { ...noOrders, ...value };
}

/** The rules that this peer follows now, from records that all peers share. */
export interface Rules {
  readonly settings: Settings;
  readonly held: ReadonlySet<string>;
  readonly isInherited: boolean;
  readonly orders: Orders;
}

/**
 * Follows the records of the system: its policy, the loops that an operator holds, and the manager's orders. While they
 * cannot be read, the last values apply.
 */
export class Governor {
  readonly #records: RecordClient;
  readonly #options: GivenSettings;
  rules: Rules;
  restrictions: readonly Restriction[] = [];
  /** Whether the records were read at least once since the start. */
  isInformed = false;

  /** `options`: settings from the command line of this peer. They hold until the policy says something else. */
  constructor(calls: RecordClient, options: GivenSettings) {
    this.#records = calls;
    this.#options = options;
    const { settings } = effectiveSettings({}, options);
    this.rules = { settings, held: new Set(), isInherited: true, orders: noOrders };
  }

  /** Reads the records, and calls `changed` if they differ from the last ones. `done` is called in any case. */
  read(changed: (rules: Rules) => void, done: (isRead: boolean) => void = () => undefined): void {
    const { policy, holds, origin, orders, restrictions } = systemRecords;
    this.#records.get([policy, holds, origin, orders, restrictions], (records) => {
      if (records === undefined) return done(false);

      const [policy, holds, origin, orders, restrictions] = records;
      const values = policy.value?.values;
      const rules = {
        settings: effectiveSettings(values ?? {}, this.#options).settings,
        held: new Set(holds.value),
        isInherited: origin.value === undefined && values === undefined,
        orders: ordersIn(orders.value),
      };
      this.restrictions = restrictions.value ?? [];

      const isSame = this.isInformed && JSON.stringify(plain(rules)) === JSON.stringify(plain(this.rules));
      this.isInformed = true;
      this.rules = rules;
      if (!isSame) changed(rules);
      done(true);
    });
  }
}

function plain({ held, ...rules }: Rules): object {
  return { ...rules, held: [...held].sort() };
}

declare module '../../store/records/index.ts' {
  interface RecordValues {
    holds: readonly LoopName[];
    orders: Partial<Orders>;
  }
}
