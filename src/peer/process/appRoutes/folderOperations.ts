import { appNamePattern } from '../../../apps/hosting/document/index.ts';
import { dataNameOf, partsOfDataName } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { FolderRestoreRequest } from '../data/index.ts';
import {
  changeResponse,
  flag,
  isAdmin,
  jsonOr,
  type Operation,
  operation,
  optional,
  refusalOfApp,
  requesterOf,
  waitingResponse,
} from '../http/index.ts';

export const folderOperations: readonly Operation[] = [
  operation({
    route: 'POST /app-data/:name/:service/restore-folder',
    action: 'restore the folder of {name}.{service}[ from {from}][ to {at}]',
    forTokens: 'app',
    role: 'operate',
    needsDeployKey: true,
    keys: 'all',
    input: {
      at: optional('TIME'),
      snapshot: optional('ID'),
      from: optional('APP.SERVICE'),
      'spare-others': flag,
      'without-point': flag,
    },
    auditedInput: ['from', 'without-point'],
    summary:
      'Begins to restore a kept folder from its last backup up to a time in ISO 8601. `from` takes the backup of another folder. With `spare-others` a `snapshot` of another folder gives a [copy](databases.md#copies). JSON: `restore` has the id of the restore, and `atMs` the time of the backup',
    async run({ apps, data, longOperations }, input, context) {
      const { req } = context;
      const refusal = input.from === undefined ? undefined : refusalOfApp(context, partsOfDataName(input.from).app);
      if (refusal !== undefined) return refusal;

      const name = dataNameOf(req.param('name')!, req.param('service')!);
      const needsCheck = (input.from ?? name) !== name && !isAdmin(context);
      const problem = needsCheck ? await apps.admin.openFolderProblem(req.param('name')!) : undefined;
      if (problem !== undefined) return jsonOr('Nothing has changed', failure(problem), 403);

      const request = requestOf(name, input);
      if (!request.ok) return changeResponse(request);

      const whole = { ...request.value, sparesOthers: input['spare-others'] };
      const by = requesterOf(context);

      return waitingResponse(context, async () => {
        const begun = await longOperations.points.after(
          'restore',
          name,
          { by, mayLackPoint: input['without-point'] },
          () => data.admin.restoreFolder(name, whole, { by }),
        );
        if (!begun.ok) return begun;

        const { id, snapshot } = begun.value.restore!;
        return success({ restore: id, atMs: snapshot.toMs });
      });
    },
  }),
];

function requestOf(
  name: string,
  { at, snapshot, from = name }: Record<'at' | 'snapshot' | 'from', string | undefined>,
): Result<FolderRestoreRequest, string> {
  const invalid = [name, from].find((one) => !isFolderName(one));
  if (invalid !== undefined) return failure(`${invalid} is no name such as shop.web`);
  if (snapshot !== undefined && !/^[\da-f]{4,64}$/.test(snapshot))
    return failure(`${snapshot} is no id of a backup. selfman backups lists them`);
  if (at === undefined) return success({ snapshot, from });

  const atMs = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/.test(at) ? Date.parse(at) : Number.NaN;
  return Number.isNaN(atMs) ? failure(`${at} is no time such as 2026-12-22T13:00Z`) : success({ atMs, snapshot, from });
}

/** The name becomes part of a path on the peers. */
function isFolderName(name: string): boolean {
  const parts = name.split('.');
  return parts.length === 2 && parts.every((part) => appNamePattern.test(part));
}
