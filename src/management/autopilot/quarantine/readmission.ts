import { nameOfPeer } from '../../../foundation/membership/index.ts';
import { type RecordClient, systemRecords } from '../../../store/records/index.ts';
import type { Orders } from '../governor.ts';
import { quarantineLoop } from '../loops/quarantine.ts';
import type { DecisionLog } from '../records/decisionLog.ts';
import { activeIn, quarantinesAfter } from './quarantines.ts';

/** `unknown`: the store did not answer. */
export type Readmission = 'done' | 'notQuarantined' | 'unknown';

interface ReadmissionHost {
  readonly records: RecordClient;
  readonly log: DecisionLog;
  wallMs(): number;
}

/** Ends the quarantine of the peer with this name, for an operator. */
export function readmit(name: string, host: ReadmissionHost, done: (outcome: Readmission) => void): void {
  const { records, log } = host;

  records.get([systemRecords.orders], (found) => {
    if (found === undefined) return done('unknown');

    const active = activeIn(found[0].value?.quarantines).find(({ peer }) => nameOfPeer(peer) === name);
    if (active === undefined) return done('notQuarantined');

    const action = { kind: 'readmit', peer: active.peer, cause: 'an operator ended it' } as const;
    const change = (orders: Partial<Orders> = {}): Partial<Orders> => ({
      ...orders,
      quarantines: quarantinesAfter(action, host.wallMs(), orders.quarantines),
    });

    records.update(systemRecords.orders, change, [], (outcome) => {
      if (outcome !== 'written') return done('unknown');
      log.begin(quarantineLoop, { action, evidence: {}, expected: {} }, 'done', () => done('done'));
    });
  });
}
