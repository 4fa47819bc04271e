import type { Context } from 'hono';
import { type AnySet, dataNameOf, partsOfDataName, servedKindOf } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { type HostedData, partlyDeleted } from '../data/index.ts';
import {
  changeResponse,
  flag,
  jsonOr,
  type Operation,
  ofUsableApps,
  operation,
  optional,
  refusalOfApp,
  reply,
  requesterOf,
  required,
  waitingResponse,
} from '../http/index.ts';
import { idOfRestore } from '../workflows/index.ts';
import { workflowLines } from './longOperationRoutes.ts';

/** These can drop data, like a command in the application. */
const change = { role: 'operate', needsDeployKey: true, keys: 'all' } as const;

export const appDataOperations: readonly Operation[] = [
  operation({
    route: 'GET /app-data',
    forTokens: 'filtered',
    role: 'read',
    summary:
      'JSON: all [databases](../operate/databases.md) and [kept folders](../operate/folders.md) (type `DataReport`)',
    run: async ({ data }, _, context) =>
      jsonOr(
        'Cannot list the data',
        ofUsableApps(context, await data.admin.list(), ({ app }) => app),
      ),
  }),
  operation({
    route: 'GET /app-stores',
    forTokens: 'filtered',
    role: 'read',
    summary: 'JSON: the Redis stores of applications that have keys, also unused ones (type `StoreReport`)',
    run: async ({ data }, _, context) =>
      jsonOr(
        'Cannot list the stores',
        ofUsableApps(context, await data.stores.list(), ({ app }) => app),
      ),
  }),
  operation({
    ...change,
    route: 'POST /app-data/:name/:service/lead',
    action:
      'make {peer} the primary of {name}.{service}[, even if commits are lost{lose-commits}][, without a standby{alone}]',
    input: { peer: required('PEER'), 'lose-commits': flag, alone: flag },
    summary: 'Begins to make a peer the primary. With `alone`, the primary stops waiting for a standby',
    run: async ({ data }, input, context) =>
      replyTo(
        input.alone
          ? await data.admin.leadAlone(nameOf(context), input.peer)
          : await data.admin.lead(nameOf(context), input.peer, input['lose-commits']),
      ),
  }),
  operation({
    ...change,
    route: 'POST /app-data/:name/:service/restore',
    action: 'restore the database {name}.{service}[ from {from}][ to {at}]',
    forTokens: 'app',
    input: {
      at: required('TIME'),
      snapshot: optional('ID'),
      from: optional('APP.SERVICE'),
      'new-passwords': flag,
      'spare-others': flag,
      'without-point': flag,
    },
    auditedInput: ['from', 'without-point'],
    summary:
      'Begins to restore a database to a time in ISO 8601, or to the `end` of its backup. `from` takes the backup of another database. With `new-passwords` its roles get the passwords of the replaced one, or none. With `spare-others` a `snapshot` of another database gives a [copy](databases.md#copies). JSON: `restore` has the id of the restore',
    async run(
      { data, longOperations },
      {
        at,
        snapshot,
        from,
        'new-passwords': hasNewPasswords,
        'spare-others': sparesOthers,
        'without-point': mayLackPoint,
      },
      context,
    ) {
      const timeMs = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/.test(at) ? Date.parse(at) : Number.NaN;
      const atMs = at === 'end' ? undefined : timeMs;
      if (Number.isNaN(atMs)) return replyTo(failure(`${at} is no time such as 2026-12-22T13:00Z`));
      if (snapshot !== undefined && !/^[\w-]{4,64}$/.test(snapshot))
        return replyTo(failure(`${snapshot} is no id of a backup. selfman backups lists them`));
      if (from !== undefined && !/^[\w-]{1,64}\.[\w-]{1,64}$/.test(from))
        return replyTo(failure(`${from} is no name such as shop.db`));

      const request = { atMs, snapshot, from, hasNewPasswords, sparesOthers };
      const refusal = from === undefined ? undefined : refusalOfApp(context, partsOfDataName(from).app);
      const by = requesterOf(context);
      const begin = () => data.admin.restore(nameOf(context), request, { by });
      const restore = () =>
        longOperations.points.after('restore', nameOf(context), { by, mayLackPoint }, begin).then(summaryOf);

      return refusal ?? waitingResponse(context, restore);
    },
  }),
  operation({
    ...change,
    route: 'POST /app-data/:name/:service/convert',
    action: 'convert the folder of {name}.{service} to a replicated volume',
    summary: 'Begins to convert a copied folder to a replicated volume',
    run({ data, longOperations }, _, context) {
      const by = requesterOf(context);
      const begin = () => data.admin.convert(nameOf(context), { by });

      return waitingResponse(context, () =>
        longOperations.points.after('conversion', nameOf(context), { by }, begin).then(summaryOf),
      );
    },
  }),
  operation({
    ...change,
    route: 'POST /app-data/:name/:service/convert-database',
    action: 'convert {name}.{service} to a managed database',
    isForwardable: true,
    input: { 'without-point': flag },
    auditedInput: ['without-point'],
    summary:
      'Converts a container of PostgreSQL to a managed database. It goes on if the client leaves. The response has lines of JSON (type `DeployLine`)',
    run({ longOperations }, { 'without-point': mayLackPoint }, context) {
      const { name, service } = context.req.param();

      return workflowLines(context, longOperations, '', (client) =>
        longOperations.convertDatabase(name!, service!, { ...client, mayLackPoint }),
      );
    },
  }),
  operation({
    ...change,
    route: 'DELETE /app-data/:name/:service',
    action: 'delete the data of {name}.{service}',
    forTokens: 'app',
    summary: 'Deletes a database, a folder or a Redis store that no application has, on all peers',
    run: ({ data }, _, context) => deleteData(data, nameOf(context)),
  }),
];

/** A name may have a store beside a database or a folder. That goes last, unless the other one is in use. */
async function deleteData({ admin, stores }: HostedData, name: string): Promise<Response> {
  const { app, service } = partsOfDataName(name);
  const [sets, filled] = await Promise.all([admin.list(), stores.list(app)]);
  if (!sets.ok) return changeResponse(sets);
  if (!filled.ok) return changeResponse(filled);

  const hasUnusedSet = sets.value.some((one) => one.app === app && one.service === service && one.state === 'unused');
  if (hasUnusedSet || filled.value.every((one) => one.service !== service)) return replyTo(await admin.delete(name));

  const deleted = await stores.delete(name);
  if (!deleted.ok && deleted.error.startsWith(partlyDeleted)) return reply(`${deleted.error}.`, 503);

  return changeResponse(deleted.ok ? success({ kind: 'store' }) : deleted);
}

function nameOf({ req }: Context): string {
  return dataNameOf(req.param('name')!, req.param('service')!);
}

function replyTo(result: Result<AnySet, string>): Response {
  return changeResponse(summaryOf(result));
}

function summaryOf(result: Result<AnySet, string>): Result<object, string> {
  if (!result.ok) return result;

  const set = result.value;
  const isConverting = set.kind === 'folder' && set.isConverting;
  const restore = set.kind === 'database' ? idOfRestore(set) : undefined;

  return success({ kind: servedKindOf(set), restore, operation: isConverting ? set.id : undefined });
}
