import type { Context } from 'hono';
import { appNamePattern } from '../../../apps/hosting/document/index.ts';
import { failure, type Result } from '../../../foundation/base/index.ts';
import {
  changeResponse,
  flag,
  jsonOr,
  lines,
  nameOf,
  type Operation,
  ofUsableApps,
  operation,
  refusalOfApp,
  reply,
  requesterOf,
  wholeNumber,
} from '../http/index.ts';
import { parseFilesRequest, parsePlanRequest, parseSourceRequest, sourceRequestBytesMax } from '../sources/index.ts';
import { codeChange, deployRightsOf, textPrinterOf } from './appOperations.ts';

/** Tokens are refused: a followed branch would outlast the revocation of its token. */
const forUsers = { role: 'operate', keys: 'all', needsDeployKey: true } as const;

export const sourceOperations: readonly Operation[] = [
  operation({
    route: 'GET /sources',
    role: 'read',
    forTokens: 'filtered',
    summary: 'JSON: the [followed branches](../operate/git.md), with their deployments (type `SourceReport`)',
    run: async ({ sources }, _, context) =>
      jsonOr(
        'Cannot list the followed branches',
        ofUsableApps(context, await sources.list(), ({ app }) => app),
      ),
  }),
  operation({
    ...forUsers,
    route: 'PUT /sources/:name',
    action: 'set the branch that {name} follows, its login or its previews',
    bodyBytesMax: sourceRequestBytesMax,
    summary:
      'Makes an application follow a branch, or replaces those settings, by JSON of the type `SourceRequest`. JSON: what the repository needs (type `SourceAccess`)',
    async run({ sources }, _, context) {
      const name = nameOf(context);
      const request = parseSourceRequest(name, await context.req.text());
      if (!request.ok) return changeResponse(request);

      return changeResponse(
        await sources.admin.follow(name, request.value, requesterOf(context), context.req.raw.signal),
      );
    },
  }),
  operation({
    ...forUsers,
    route: 'DELETE /sources/:name',
    action: 'make {name} stop following its branch',
    summary: 'Stops following the branch, and removes the previews. The application stays as it is',
    run: async ({ sources }, _, context) =>
      changeResponse(await named(context, (name) => sources.admin.unfollow(name))),
  }),
  operation({
    ...forUsers,
    route: 'POST /sources/:name/access',
    action: 'show the secret of the webhook of {name}',
    keepsStatus: true,
    summary:
      'JSON: its webhook and its deploy key (type `SourceAccess`). It changes nothing, and is in the audit trail',
    run: async ({ sources }, _, context) =>
      jsonOr('Cannot read the webhook', await named(context, (name) => sources.admin.readAccess(name)), 400),
  }),
  operation({
    ...codeChange,
    route: 'POST /sources/:name/deploy',
    action: 'deploy the head of [pull request {pull} of ]{name}',
    input: { pull: wholeNumber, 'leave-data': flag, 'drop-variables': flag, 'without-point': flag },
    auditedInput: ['pull', 'without-point'],
    summary:
      'Deploys the head of the branch or of a pull request, also after a failure or a rollback. `GET /sources` shows its progress',
    async run({ sources }, input, context) {
      const { pull, 'leave-data': mayLeaveData, 'drop-variables': dropsVariables } = input;
      const consent = { mayLeaveData, dropsVariables, mayLackPoint: input['without-point'] };
      const refusal = pull === undefined ? undefined : refusalOfApp(context, `${nameOf(context)}-pr-${pull}`);

      return refusal ?? changeResponse(await named(context, (name) => sources.admin.redeploy(name, pull, consent)));
    },
  }),
  operation({
    route: 'GET /sources/:name/log',
    role: 'operate',
    forTokens: 'app',
    input: { deployment: wholeNumber },
    summary: 'The output of the deployment of a commit, up to its release',
    async run({ sources }, { deployment }, context) {
      if (deployment === undefined) return reply('Missing parameter. Use GET /sources/NAME/log?deployment=N.', 400);

      const log = await named(context, (name) => sources.admin.readLog(name, deployment));
      if (!log.ok) return jsonOr('Cannot read the log', log, 400);

      return refusalOfApp(context, log.value.app) ?? context.text(log.value.text);
    },
  }),
  operation({
    ...forUsers,
    route: 'POST /apps/:name/plan',
    action: 'plan a deployment of {name}',
    keepsStatus: true,
    bodyBytesMax: sourceRequestBytesMax,
    summary:
      'JSON: the plan of a branch or of text files, given as JSON of the type `SourceRequest` or `FilesRequest` (type `PlanReport`). It deploys nothing',
    async run({ sources }, _, context) {
      const name = nameOf(context);
      const request = parsePlanRequest(name, await context.req.text());
      if (!request.ok) return jsonOr('There is no plan', request, 400);

      return context.json(
        await sources.plans.check(name, request.value, deployRightsOf(context), context.req.raw.signal),
      );
    },
  }),
  operation({
    ...forUsers,
    route: 'PUT /apps/:name/files',
    action: 'deploy pasted files as {name}',
    bodyBytesMax: sourceRequestBytesMax,
    summary:
      'Plans and deploys text files, such as a Compose file, from JSON of the type `FilesRequest`. The response has lines of JSON (type `DeployLine`)',
    async run({ sources }, _, context) {
      const name = nameOf(context);
      const request = parseFilesRequest(name, await context.req.text());
      if (!request.ok) return changeResponse(request);

      return lines(context, async (say, left) => {
        const requester = { ...deployRightsOf(context), by: requesterOf(context) };
        const done = await sources.plans.deploy(name, request.value, requester, { print: textPrinterOf(say), left });

        await say(done.ok ? { kind: 'release', release: done.value } : { kind: 'error', error: done.error });
      });
    },
  }),
  operation({
    ...forUsers,
    route: 'GET /apps/:name/files',
    summary: 'JSON: `files` has the Compose file of the newest release, if that has no other file and no commit',
    run: async ({ sources }, _, context) =>
      jsonOr('Cannot read the files', await sources.plans.readFiles(nameOf(context))),
  }),
];

/** The name becomes part of a key, whose length is limited. */
async function named<T>(
  context: Context,
  use: (name: string) => Promise<Result<T, string>>,
): Promise<Result<T, string>> {
  const name = nameOf(context);

  return appNamePattern.test(name) ? use(name) : failure('the name of the application is invalid');
}
