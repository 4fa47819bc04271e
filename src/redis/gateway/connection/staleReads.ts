import { type Command, isRead } from '../../../store/command/index.ts';
import type { Client } from '../client.ts';

/** Whether the client accepts old data for this command. WATCH, change feeds, EXEC and XREAD always read the latest data. */
export function mayBeOld(command: Command, { maxStalenessMs }: Client): boolean {
  return maxStalenessMs > 0 && isRead(command) && !exact.has(command.kind);
}

const exact: ReadonlySet<Command['kind']> = new Set(['versions', 'changes', 'transaction', 'readStreams']);
