import type { Context } from 'hono';
import { appNamePattern } from '../../../apps/hosting/document/index.ts';
import { pointNoteLengthMax } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { unreachable } from '../core/recordStore.ts';
import {
  changeResponse,
  flag,
  isAdmin,
  jsonOr,
  type Operation,
  ofUsableApps,
  operation,
  optional,
  refusalOfApp,
  reply,
} from '../http/index.ts';
import type { Submitter } from '../longOperations/index.ts';
import type { RestoreTarget } from '../points/index.ts';
import { codeChange } from './appOperations.ts';
import { workflowLines } from './longOperationRoutes.ts';

const target = { point: optional('POINT'), at: optional('TIME'), release: optional('NUMBER') };
const restoreInput = { ...target, as: optional('NAME') };

export const pointOperations: readonly Operation[] = [
  operation({
    route: 'GET /points',
    role: 'read',
    forTokens: 'filtered',
    input: { app: optional('NAME') },
    summary: 'JSON: the [restore points](../operate/undo.md) of all applications, or of one (type `PointReport`)',
    async run({ longOperations }, { app }, context) {
      const refusal = app === undefined ? undefined : refusalOfApp(context, app);
      if (refusal !== undefined) return refusal;

      const found = ofUsableApps(context, await longOperations.points.list(app), (point) => point.app);
      return jsonOr('Cannot list the restore points', found, !found.ok && found.error === unreachable ? 503 : 404);
    },
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/points',
    action: 'take a restore point of {name}',
    input: { note: optional('TEXT') },
    summary: 'Takes a restore point. The response has lines of JSON (type `DeployLine`)',
    run({ longOperations }, { note }, context) {
      if (note !== undefined && (note.length > pointNoteLengthMax || /\p{C}/u.test(note)))
        return reply(`A note is one line of at most ${pointNoteLengthMax} characters.`, 400);

      return workflowLines(context, longOperations, '', (client) =>
        longOperations.takePoint(nameOf(context), note || undefined, client),
      );
    },
  }),
  operation({
    ...codeChange,
    route: 'DELETE /apps/:name/points/:point',
    action: 'delete the restore point {point} of {name}',
    summary: 'Deletes a restore point',
    async run({ longOperations }, _, context) {
      const number = numberOfPoint(context.req.param('point')!);

      return changeResponse(number.ok ? await longOperations.points.delete(nameOf(context), number.value) : number);
    },
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/plan-restore',
    action: 'see the plan for a restore of {name}',
    input: restoreInput,
    summary: 'JSON: what `restore-data` would do with the same input (type `RestorePlanReport`). It changes nothing',
    async run({ longOperations }, input, context) {
      const wanted = targetOf(input);
      if (!wanted.ok) return changeResponse(wanted);

      const { as } = input;
      const refusal = as === undefined ? undefined : refusalOfApp(context, as);
      if (refusal !== undefined) return refusal;

      return changeResponse(await longOperations.points.describe(nameOf(context), wanted.value, isAdmin(context), as));
    },
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/restore-data',
    action:
      'restore {name} with its data[ to the point {point}][ to {at}][ to the end of the release {release}][ as {as}]',
    input: { ...restoreInput, 'without-point': flag },
    auditedInput: ['point', 'at', 'release', 'as', 'without-point'],
    summary:
      'Restores the release and all data to a `point`, to the time `at`, or to the end of a `release`, which may be `previous`. With `as` a new application gets them. `without-point` goes on although it cannot be undone. It goes on if the client leaves. The response has lines of JSON (type `DeployLine`)',
    run({ longOperations }, input, context) {
      const wanted = targetOf(input);
      if (!wanted.ok) return changeResponse(wanted);

      const { as } = input;
      const name = nameOf(context);
      const begin = (client: Submitter): Promise<Result<string, string>> =>
        as === undefined
          ? longOperations.restoreApp(name, wanted.value, isAdmin(context), {
              ...client,
              mayLackPoint: input['without-point'],
            })
          : longOperations.restoreAppAs(name, as, wanted.value, isAdmin(context), client.by);

      return (as && refusalOfApp(context, as)) || workflowLines(context, longOperations, '', begin);
    },
  }),
];

function nameOf({ req }: Context): string {
  return req.param('name')!;
}

function numberOfPoint(text: string): Result<number, string> {
  const [, digits] = /^p?([1-9]\d{0,8})$/.exec(text) ?? [];

  return digits === undefined ? failure(`${text} is no restore point such as p3`) : success(Number(digits));
}

function targetOf({
  point,
  at,
  release,
  as,
}: Record<keyof typeof restoreInput, string | undefined>): Result<RestoreTarget, string> {
  if (as !== undefined && !appNamePattern.test(as))
    return failure(`${as} is no name for an application, such as shop-old`);
  if ([point, at, release].filter((one) => one !== undefined).length !== 1)
    return failure('name one of point, at and release');

  if (point !== undefined) {
    const number = numberOfPoint(point);
    return number.ok ? success({ kind: 'point', number: number.value }) : number;
  }

  if (at !== undefined) {
    const atMs = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(at) ? Date.parse(at) : Number.NaN;
    return Number.isNaN(atMs) ? failure(`${at} is no time such as 2026-12-22T13:00Z`) : success({ kind: 'time', atMs });
  }

  if (release === 'previous') return success({ kind: 'release' });
  return /^[1-9]\d{0,8}$/.test(release!)
    ? success({ kind: 'release', number: Number(release) })
    : failure(`${release} is no number of a release`);
}
