import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { numberAt } from '../commands/numbers.ts';
import { fail, noRecords, type Plan } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { planRun, refuseKeyCount, runFlags } from '../scripts/scriptCommands.ts';

const entry = entriesOf('scripting', noKeys);

export const callCommands: readonly CommandEntry[] = [
  entry('fcall', -3, runFlags, '7.0.0', 'Calls a function atomically.', (...args) => planCall(false, ...args)),
  entry('fcall_ro', -3, `${runFlags} readonly`, '7.0.0', 'Calls a function that only reads.', (...args) =>
    planCall(true, ...args),
  ),
];

function planCall(isReadOnly: boolean, request: Request, client: Client, context: CommandContext): Plan {
  const { libraries, world } = context;

  // A request that has waited takes the libraries that were read for it, however long that took.
  if (!client.hasWaited) client.callBeganMs = world.clock.monotonicMs();
  const catalog = libraries.catalogAt(client.space, client.callBeganMs);
  if (catalog === undefined && client.hasWaited) return fail(noRecords);
  if (catalog === undefined) return { kind: 'postponed', wait: (done) => libraries.read(client.space, () => done()) };

  const found = catalog.functions.get(request.key(1).toLowerCase());
  if (found === undefined) return fail('ERR Function not found');

  const refused =
    numberAt(request, 2) === undefined ? fail('ERR Bad number of keys provided') : refuseKeyCount(request);
  if (refused !== undefined) return refused;

  const { library, info } = found;
  const code = { sha: library.sha, source: library.code, flags: new Set(info.flags), name: info.name };
  return planRun(code, isReadOnly, request, client, context);
}
