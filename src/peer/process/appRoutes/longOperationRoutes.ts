import { setTimeout as pause } from 'node:timers/promises';
import type { Context } from 'hono';
import type { Result } from '../../../foundation/base/index.ts';
import { isInProgress, outcomeIsOpen } from '../../../management/httpApi/index.ts';
import {
  changeResponse,
  flag,
  isAdmin,
  jsonOr,
  lines,
  mayReadLogs,
  mayUseApp,
  type Operation,
  ofUsableApps,
  operation,
  reply,
  requesterOf,
  required,
  tokenOf,
} from '../http/index.ts';
import type { LongOperations, Submitter } from '../longOperations/index.ts';
import { waitPollMs } from '../workflows/index.ts';

export const longOperationRoutes: readonly Operation[] = [
  operation({
    route: 'GET /operations',
    role: 'read',
    forTokens: 'filtered',
    summary:
      'JSON: the [long operations](../operate/operations.md) in progress, and the last that have ended (type `OperationReport`)',
    run: async ({ longOperations }, _, context) => {
      const all = await longOperations.list();
      const shown = ofUsableApps(context, all, ({ app = '' }) => app);

      if (!shown.ok || isAdmin(context)) return jsonOr('Cannot list the operations', shown);

      const { workflows } = longOperations;
      const reports = shown.value.map((one) => workflows.withoutDetails(one));
      return context.json(mayReadLogs(context) ? reports : reports.map((one) => workflows.withoutOutput(one)));
    },
  }),
  operation({
    route: 'POST /operations/cancel',
    action: 'cancel the operation {id}[, and abandon its data{abandon}]',
    role: 'operate',
    keys: 'all',
    needsDeployKey: true,
    forTokens: 'filtered',
    input: { id: required('ID'), abandon: flag },
    auditedInput: ['id', 'abandon'],
    summary:
      'Cancels an operation, and undoes what it has changed. With `abandon` it also ends one past its point of no return, and leaves its data incomplete',
    async run({ longOperations }, { id, abandon: mayAbandon }, context) {
      const all = await longOperations.list();
      if (!all.ok) return jsonOr('Nothing has changed', all);

      const found = all.value.find((one) => one.id === id && mayUseApp(context, one.app ?? ''));
      if (found === undefined) return reply(`There is no operation ${id}. selfman operations lists them.`, 404);

      const isConversion = found.kind === 'database-conversion' || found.kind === 'volume-conversion';
      if (isConversion && tokenOf(context) !== undefined) return reply('A token may not cancel a conversion.', 403);

      const done = await longOperations.cancel(found, {
        by: requesterOf(context),
        isAdmin: isAdmin(context),
        mayAbandon,
      });
      return changeResponse(done.ok ? { ok: true, value: {} } : done);
    },
  }),
];

/**
 * Begins a workflow, and responds with its id, its messages and its outcome. It goes on if the client leaves.
 * `unchanged` precedes the problem of one that has changed nothing.
 */
export function workflowLines(
  context: Context,
  all: LongOperations,
  unchanged: string,
  begin: (client: Submitter) => Promise<Result<string, string>>,
): Response {
  return lines(context, async (send, left) => {
    const say = (text: string): Promise<void> => send({ kind: 'text', text: `${text}\n` });
    const begun = await begin({ by: requesterOf(context), left, say });
    if (!begun.ok)
      return send({
        kind: 'error',
        error: begun.error.startsWith(outcomeIsOpen) ? begun.error : unchanged + begun.error,
      });

    await send({ kind: 'begun', id: begun.value });
    for (let shown = 0; !left.aborted; await pause(waitPollMs, undefined, { ref: false })) {
      const found = await all.workflows.read(begun.value);
      if (!found.ok || found.value === undefined) continue;

      const { messages = [], state, problem, isPastReturn } = found.value;
      for (; shown < messages.length; shown++) await say(messages[shown]!);

      if (state === 'done') return send({ kind: 'exit', code: 0 });
      if (!isInProgress(found.value))
        return send({ kind: 'error', error: `${isPastReturn ? '' : unchanged}${problem}` });
    }
  });
}
