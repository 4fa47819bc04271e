import type { Context } from 'hono';
import { releaseOf } from '../../../apps/hosting/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import type { AppUpdatesReport, ImageChange } from '../../../management/httpApi/index.ts';
import { refuseOpen } from '../hosting/index.ts';
import {
  flag,
  isAdmin,
  jsonOr,
  lines,
  mayReadLogs,
  nameOf,
  type Operation,
  ofUsableApps,
  operation,
  optional,
} from '../http/index.ts';
import type { LongOperations, Submitter } from '../longOperations/index.ts';
import { refusing } from '../points/index.ts';
import { whenFree } from '../workflows/index.ts';
import { codeChange } from './appOperations.ts';
import { workflowLines } from './longOperationRoutes.ts';

const ofService = { service: optional('NAME') };

export const updateOperations: readonly Operation[] = [
  operation({
    route: 'GET /updates',
    role: 'read',
    forTokens: 'filtered',
    summary:
      'JSON: the [newer images](../operate/updates.md) of all applications, as they were last found (type `AppUpdatesReport`)',
    async run({ longOperations }, _, context) {
      const found = ofUsableApps(context, await longOperations.updates.list(), ({ app }) => app);
      if (!found.ok || mayReadLogs(context)) return jsonOr('Cannot list the updates', found);

      return context.json(found.value.map(withoutOutput));
    },
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/check-updates',
    action: 'look for updates of {name}',
    summary:
      'Asks the registries of an application for newer images now, also if the policy has turned updates off. The response has lines of JSON (type `DeployLine`)',
    run: ({ longOperations }, _, context) =>
      lines(context, async (send) => {
        const checked = await longOperations.updates.check(nameOf(context));
        await send(checked.ok ? { kind: 'exit', code: 0 } : { kind: 'error', error: checked.error });
      }),
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/rehearse',
    action: 'rehearse the update of [the service {service} of ]{name}',
    input: ofService,
    auditedInput: ['service'],
    summary:
      'Rehearses the update of an application, or that of one `service`. The response has lines of JSON (type `DeployLine`)',
    run: ({ longOperations }, { service }, context) =>
      beginFor(service, context, longOperations, (changes, by) =>
        longOperations.updates.rehearse({ app: nameOf(context), changes }, by),
      ),
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/update',
    action: 'update [the service {service} of ]{name}',
    input: { ...ofService, 'accept-unknown': flag },
    auditedInput: ['service', 'accept-unknown'],
    summary:
      'Applies an update whose rehearsal has passed, or with `accept-unknown` has proved nothing. The response has lines of JSON (type `DeployLine`)',
    run: ({ longOperations }, input, context) =>
      beginFor(input.service, context, longOperations, (changes, by) =>
        longOperations.updates.apply(nameOf(context), changes, by, input['accept-unknown']),
      ),
  }),
  operation({
    route: 'GET /apps/:name/pages',
    role: 'admin',
    summary: 'JSON: the URLs of an application that the ingress of this peer has seen, which a rehearsal compares',
    run: async ({ longOperations }, _, context) =>
      context.json(await longOperations.updates.pagesOf(nameOf(context), context.req.raw.signal)),
  }),
];

function withoutOutput(report: AppUpdatesReport): AppUpdatesReport {
  const updates = report.updates.map((one) => ({
    ...one,
    rehearsal: one.rehearsal && { ...one.rehearsal, output: undefined },
  }));

  return { ...report, updates };
}

type Begun = Promise<Result<string, string>>;

/** Begins a workflow for the update of a service, as soon as no other one runs. */
function beginFor(
  service: string | undefined,
  context: Context,
  all: LongOperations,
  begin: (changes: readonly ImageChange[], by: string) => Begun,
): Response {
  const attempt = async ({ by }: Submitter): Begun => {
    const found = await all.updates.changesOf({ app: nameOf(context), service });
    if (!found.ok) return found;

    const { app, changes } = found.value;
    const allowed = refusing(() => isAdmin(context) || refuseOpen(releaseOf(app, app.live)));
    return allowed.ok ? begin(changes, by) : allowed;
  };

  return workflowLines(context, all, '', (client) =>
    whenFree(() => attempt(client), { ...client, mayWait: () => true }),
  );
}
