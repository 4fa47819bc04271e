import { encode, keyAfter } from '../../../foundation/base/index.ts';
import { command } from '../../../store/command/index.ts';
import type { MemoryStore } from '../../virtualTime/index.ts';
import { type Address, callableKeyOf, callablePrefix, decoded, readPage, storedMessage } from '../core/index.ts';

/** Returns the receivers of the messages that wait in a store. */
export function waitingReceiversIn(store: MemoryStore): readonly Address[] {
  const keys = store.keysWith(callablePrefix).filter((key) => callableKeyOf(key)?.part === 'message');
  const receivers: Address[] = [];

  for (const key of keys)
    store.execute(encode(command, readPage({ from: key, to: keyAfter(key) })), true, (answer) => {
      const rows = answer?.kind === 'rows' ? answer.rows : [];
      receivers.push(...rows.flatMap(({ value }) => decoded(storedMessage, value)?.to ?? []));
    });

  return receivers;
}
