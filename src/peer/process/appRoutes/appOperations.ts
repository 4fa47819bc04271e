import type { Context } from 'hono';
import {
  appNamePattern,
  countAdvice,
  parseCount,
  planSchema,
  valuesSchema,
} from '../../../apps/hosting/document/index.ts';
import { archivePartBytes, releaseBytesMax, releaseValuePrefix } from '../../../apps/hosting/index.ts';
import type { Output } from '../../../apps/runner/index.ts';
import { attempt, failure, type Result, success } from '../../../foundation/base/index.ts';
import { type Changed, type DeployLine, previewSecondsMax } from '../../../management/httpApi/index.ts';
import { appSetupMsMax, secretsBytesMax } from '../core/limits.ts';
import { unreachable } from '../core/recordStore.ts';
import {
  type DeployOptions,
  type DeployRights,
  type HostedApps,
  parseSecrets,
  refusalOfPlan,
} from '../hosting/index.ts';
import {
  changeIdOf,
  changeResponse,
  checked,
  flag,
  isAdmin,
  jsonOr,
  lines,
  mayUseApp,
  nameOf,
  type Operation,
  ofUsableApps,
  operation,
  optional,
  type PeerServices,
  refusalOfApp,
  reply,
  reportOrEvents,
  requesterOf,
  required,
  textOrEmpty,
  tokenOf,
  uploadFormIn,
  waiterOf,
  waitingResponse,
} from '../http/index.ts';
import { type Client, printLine } from '../runtime/index.ts';
import { whenFree } from '../workflows/index.ts';

/** Applications can read more than most clients of this port, so changes need the deploy key. */
const change = { role: 'operate', needsDeployKey: true, forTokens: 'app' } as const;
/** The code of an application can reach all keys. */
export const codeChange = { ...change, keys: 'all' } as const;

const lifeSeconds = checked('SECONDS', (text) =>
  /^[1-9]\d*$/.test(text) && +text <= previewSecondsMax ? +text : undefined,
);

export const appOperations: readonly Operation[] = [
  operation({
    route: 'GET /apps',
    forTokens: 'filtered',
    role: 'read',
    input: { watch: flag },
    summary:
      'JSON: the [applications](../operate/apps.md) and their instances (type `AppReport`). `watch` streams the list as server-sent events',
    run({ apps, health }, { watch }, context) {
      const list = async () => {
        const found = await apps.list();
        const all = found.ok ? success(await health.withConditions(found.value)) : found;
        return ofUsableApps(context, all, ({ name }) => name);
      };
      return reportOrEvents('Cannot list the applications', list, watch);
    },
  }),
  operation({
    route: 'GET /apps/:name/setup',
    forTokens: 'app',
    role: 'read',
    summary: 'JSON: what `deploy` needs to know to plan the next release (type `AppSetup`)',
    async run({ apps, policy }, _, context) {
      const found = await policy.read(appSetupMsMax);
      const setup = found.ok
        ? await apps.setupOf(nameOf(context), found.value?.values.baseDomain)
        : failure(unreachable);

      return jsonOr('Cannot read the application', setup, 400);
    },
  }),
  operation({
    ...codeChange,
    route: 'PUT /apps/:name',
    action:
      'deploy {name}[ as a preview for {expires} seconds][ with the data of {data-from}][, as a rehearsal only{rehearse}]',
    input: {
      'leave-data': flag,
      expires: lifeSeconds,
      'data-from': optional('APP'),
      'with-jobs': flag,
      'copy-data': flag,
      'exact-images': flag,
      'stored-images': flag,
      'without-point': flag,
      'upgrade-postgres': flag,
      'accept-unknown': flag,
      rehearse: flag,
    },
    auditedInput: [
      'expires',
      'data-from',
      'exact-images',
      'stored-images',
      'without-point',
      'upgrade-postgres',
      'accept-unknown',
      'rehearse',
    ],
    bodyBytesMax: releaseBytesMax + 1024 * 1024,
    summary:
      'Deploys a form with the fields `plan` (JSON), `build`, `files` (a packed `tar` archive) and optionally `values` (JSON: secrets of this release) and `secrets` (JSON: secrets of the application). `expires` makes a [preview](../operate/team.md#previews). With `data-from` a new application stays stopped until `start`, or until the operation that `copy-data` begins has copied that data. `exact-images` ignores what [updates](../operate/updates.md) have decided. `stored-images` takes the last pulled image of a tag whose registry does not answer. `without-point` goes on although its [restore point](undo.md#changes-wait-for-their-point) lacks data. `upgrade-postgres` begins an operation in its place if a database gets a later major version, with `accept-unknown` also after a rehearsal that has proved nothing. `rehearse` only begins a rehearsal. The response has lines of JSON (type `DeployLine`)',
    run(peer, input, context) {
      const { expires, 'data-from': dataFrom, 'with-jobs': runsJobs, 'leave-data': mayLeaveData } = input;
      const preview = { lifeMs: expires && expires * 1_000, dataFrom, runsJobs };
      const refusal =
        dataFrom === undefined ? undefined : refusalOfApp(context, dataFrom, `use --data-from ${dataFrom}`);
      const keepsPriority = tokenOf(context) !== undefined;
      const images = { hasExactImages: input['exact-images'], mayUseStoredImages: input['stored-images'] };
      const options = { mayLeaveData, preview, keepsPriority, mayLackPoint: input['without-point'], ...images };

      return (
        refusal ??
        deploy(
          peer,
          {
            ...options,
            copiesData: input['copy-data'],
            isRehearsal: input.rehearse,
            mayUpgrade: input['upgrade-postgres'],
            acceptsUnknown: input['accept-unknown'],
          },
          context,
        )
      );
    },
  }),
  operation({
    ...codeChange,
    route: 'PUT /apps/:name/archive',
    // The audit trail has the deployment.
    isUnaudited: true,
    input: { path: required('PATH'), offset: required('BYTES') },
    bodyBytesMax: archivePartBytes,
    summary: 'Stores the next part of an image archive, up to 4 MiB, for a deployment through this peer',
    async run({ apps }, { path, offset }, context) {
      const part = new Uint8Array(await context.req.arrayBuffer());
      return jsonOr(
        'The archive was not stored',
        await apps.uploads.add(nameOf(context), path, Number(offset), part),
        409,
      );
    },
  }),
  operation({
    ...codeChange,
    route: 'DELETE /apps/:name',
    action: 'remove {name}[ for good{forget}]',
    input: { forget: flag },
    summary: 'Removes an application. With `forget` it cannot be brought back. A preview loses its data too',
    run: ({ apps }, { forget }, context) => replyTo(apps.remove(nameOf(context), requesterOf(context), forget)),
  }),
  operation({
    route: 'GET /removed-apps',
    forTokens: 'filtered',
    role: 'read',
    summary: 'JSON: the applications that can be brought back (type `RemovedAppReport`)',
    run: async ({ apps }, _, context) =>
      jsonOr(
        'Cannot list the applications',
        ofUsableApps(context, await apps.removal.list(), ({ name }) => name),
      ),
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/restore',
    action: 'bring the removed application {name} back',
    summary: 'Brings a removed application back, with its releases, secrets and domains',
    run: ({ apps }, _, context) =>
      waitingResponse(context, () => apps.removal.restore(nameOf(context), requesterOf(context), isAdmin(context))),
  }),
  operation({
    ...change,
    route: 'POST /apps/:name/start',
    action: 'start {name}',
    summary: 'Starts its instances',
    run: ({ apps }, _, context) => waitingResponse(context, () => apps.lifecycle.start(nameOf(context))),
  }),
  operation({
    ...change,
    route: 'POST /apps/:name/stop',
    action: 'stop {name}',
    summary: 'Stops its instances, and ends its jobs and its release command',
    run: ({ apps }, _, context) => replyTo(apps.lifecycle.stop(nameOf(context), requesterOf(context))),
  }),
  ...(['pause', 'resume'] as const).map((action) =>
    operation({
      ...change,
      route: `POST /apps/:name/${action}`,
      action: `${action} the service {service} of {name}`,
      input: { service: required('NAME') },
      auditedInput: ['service'],
      summary: action === 'pause' ? 'Stops the instances of one service, also in later releases' : 'Ends that pause',
      run: ({ apps }, { service }, context) => replyTo(apps.setPaused(nameOf(context), service, action === 'pause')),
    }),
  ),
  operation({
    ...change,
    route: 'POST /apps/:name/run-job',
    action: 'run the job {job} of {name}',
    input: { job: required('NAME') },
    auditedInput: ['job'],
    summary: 'Runs a job now. JSON: `operation` has the id of the run',
    run: ({ apps }, { job }, context) => replyTo(apps.lifecycle.runJob(nameOf(context), job, requesterOf(context))),
  }),
  operation({
    ...change,
    route: 'POST /apps/:name/restart',
    action: 'restart [the service {service} of ]{name}',
    input: { service: optional('NAME') },
    summary: 'Restarts its instances, or those of one service. A peer below feature level 12 ignores `service`',
    run: ({ apps }, { service }, context) => replyTo(apps.restart(nameOf(context), service)),
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/rollback',
    action: 'roll {name} back[ to v{to}]',
    input: { to: optional('NUMBER') },
    summary:
      'Returns to the release that served before, or to the one with this number. It ends the runs of other releases',
    run: ({ apps }, { to }, context) =>
      replyTo(
        apps.admin.rollback(nameOf(context), to ? Number(to) : undefined, requesterOf(context), isAdmin(context)),
      ),
  }),
  operation({
    ...change,
    route: 'POST /apps/:name/scale',
    action: 'scale the service {service} of {name} to {instances}',
    input: { service: textOrEmpty('NAME'), instances: textOrEmpty('RANGE') },
    summary: 'Sets the number of instances of a service',
    run({ apps }, { service, instances }, context) {
      const count = parseCount(instances);
      const advice = `${countAdvice.charAt(0).toLowerCase()}${countAdvice.slice(1, -1)}`;
      return replyTo(count === undefined ? failure(advice) : apps.admin.scale(nameOf(context), service, count));
    },
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/secrets',
    action: 'change secrets of {name}',
    bodyBytesMax: secretsBytesMax,
    summary: 'Sets secrets from JSON with names and values. null removes one',
    run: ({ apps }, _, context) => setSecrets(apps, context),
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/revert-secret',
    action: 'revert the secret {secret} of {name}',
    input: { secret: required('NAME') },
    auditedInput: ['secret'],
    summary: 'Gives the next release the value that a secret has in the live one. It makes no release',
    run: ({ apps }, { secret }, context) =>
      waitingResponse(context, () => apps.admin.revertSecret(nameOf(context), secret, isAdmin(context))),
  }),
  operation({
    ...codeChange,
    route: 'POST /apps/:name/generated',
    action: 'see the generated secrets of {name}',
    summary: 'JSON: the values of its generated secrets by their names. It changes nothing, and is in the audit trail',
    run: async ({ apps }, _, context) =>
      jsonOr('Cannot read the values', await apps.generated.reveal(nameOf(context)), 400),
  }),
  operation({
    route: 'GET /apps/:name/logs',
    forTokens: 'app',
    isForwardable: true,
    role: 'operate',
    input: { lines: optional('NUMBER') },
    summary:
      'JSON: the logs of instances and runs on this peer, and the offset of the last lines of each (type `LogReport`)',
    run: async ({ apps }, { lines = '0' }, context) =>
      Response.json((await apps.runner?.logs.list(nameOf(context), Number(lines))) ?? []),
  }),
  operation({
    route: 'GET /apps/:name/:id/log',
    forTokens: 'app',
    isForwardable: true,
    role: 'operate',
    input: { from: optional('BYTES') },
    summary: 'The output of an instance or a run on this peer',
    run({ apps }, { from = '0' }, context) {
      const log = apps.runner?.logs.read(nameOf(context), context.req.param('id')!);
      return log === undefined
        ? reply('There is no such log here.', 404)
        : new Response(new Uint8Array(log.subarray(Number(from))));
    },
  }),
];

export async function replyTo(result: Result<Changed, string> | Promise<Result<Changed, string>>): Promise<Response> {
  return changeResponse(await result);
}

export function deployRightsOf(context: Context): DeployRights {
  return { isAdmin: isAdmin(context), isToken: tokenOf(context) !== undefined };
}

/** Returns a function that sends output as lines of text. A character may span two pieces. */
export function textPrinterOf(say: (line: DeployLine) => Promise<void>): Client['print'] {
  const decoder = new TextDecoder();

  return ({ bytes }: Output) =>
    say({ kind: 'text', text: decoder.decode(Buffer.from(bytes, 'base64'), { stream: true }) });
}

async function setSecrets(apps: HostedApps, context: Context): Promise<Response> {
  const values = parseSecrets(await context.req.text());
  if (!values.ok) return changeResponse(values);

  const request = {
    values: values.value,
    isAdmin: isAdmin(context),
    by: requesterOf(context),
    id: changeIdOf(context),
  };
  return replyTo(apps.setSecrets(nameOf(context), request, waiterOf(context)));
}

/** Parses JSON. Returns undefined if it is invalid. */
function valueIn(text: unknown): unknown {
  return attempt(() => JSON.parse(String(text)));
}

type DeployRequest = Omit<DeployOptions, 'build'> &
  Readonly<Record<'copiesData' | 'isRehearsal' | 'mayUpgrade' | 'acceptsUnknown', boolean>>;

async function deploy(
  peer: PeerServices,
  { copiesData, isRehearsal, mayUpgrade, acceptsUnknown, ...options }: DeployRequest,
  context: Context,
): Promise<Response> {
  const { apps } = peer;
  const name = nameOf(context);
  const form = await uploadFormIn(context.req.raw);
  if (!appNamePattern.test(name))
    return reply(`Invalid name ${name}. Use small letters, digits and dashes, a letter first.`, 400);

  const plan = valueIn(form?.fields.get('plan'));
  const packed = form?.files.get('files');
  if (plan === undefined || packed === undefined)
    return reply('Invalid form. Use the fields plan, build and files.', 400);

  const parsed = planSchema.safeParse(plan);
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    return reply(`Invalid form. At ${['plan', ...path].join('.')}: ${message}.`, 400);
  }

  const values = valuesSchema.safeParse(valueIn(form?.fields.get('values') ?? '{}')).data;
  if (values === undefined)
    return reply(`Invalid values. Use texts whose names begin with ${releaseValuePrefix}.`, 400);

  const secretsText = form?.fields.get('secrets');
  const given = secretsText === undefined ? undefined : parseSecrets(secretsText);
  if (given?.ok === false) return reply(`Invalid secrets: ${given.error}.`, 400);

  const refusal = await refusalOfPlan(apps, name, parsed.data, { ...deployRightsOf(context), mayUpgrade });
  if (refusal !== undefined) return reply(refusal, 403);

  const build = form?.fields.get('build') ?? '';
  const secrets = given && { values: given.value, isAdmin: isAdmin(context) };

  return lines(context, async (say, left) => {
    const print = textPrinterOf(say);
    const request = { plan: parsed.data, build, packed, values, secrets, by: requesterOf(context), ...options };
    const begun =
      (isRehearsal || mayUpgrade) &&
      (await beginTrial(peer, name, { ...request, mayUpgrade }, { isRehearsal, acceptsUnknown }, { print, left }));
    if (begun) return say(begun);

    const done = await apps.deploy(name, request, { print, left });
    if (done.ok && copiesData) for (const line of await beginCopy(peer, context)) await say(line);
    await say(done.ok ? { kind: 'release', release: done.value } : { kind: 'error', error: done.error });
  });
}

/** Begins a rehearsal, or an upgrade of databases. Returns undefined if an ordinary deployment will do. */
async function beginTrial(
  { apps, longOperations: { updates } }: PeerServices,
  app: string,
  request: Parameters<HostedApps['draft']>[1] & { readonly by: string },
  { isRehearsal, acceptsUnknown }: Pick<DeployRequest, 'isRehearsal' | 'acceptsUnknown'>,
  client: Client,
): Promise<DeployLine | undefined> {
  const draft = await apps.draft(app, request, client);
  if (!draft.ok) return { kind: 'error', error: draft.error };

  const { content } = draft.value;
  const begin = () =>
    isRehearsal
      ? updates.rehearse({ app, content }, request.by)
      : updates.upgrade(app, draft.value, request.by, acceptsUnknown);
  const begun = await whenFree(begin, {
    left: client.left,
    say: (text) => printLine(client, text),
    mayWait: () => true,
  });
  if (!begun.ok) return { kind: 'error', error: begun.error };

  if (begun.value === undefined) await printLine(client, 'No database gets a later version.');
  return begun.value === undefined ? undefined : { kind: 'begun', id: begun.value };
}

/** Returns the line that names the operation, or its problem; none if the application needs no data. */
async function beginCopy({ longOperations }: PeerServices, context: Context): Promise<readonly DeployLine[]> {
  const name = nameOf(context);
  const source = await longOperations.awaitedSourceOf(name);
  if (source === undefined || !mayUseApp(context, source)) return [];

  const begun = await longOperations.copyData(source, name, requesterOf(context));
  return [
    begun.ok ? { kind: 'begun', id: begun.value } : { kind: 'text', text: `Cannot copy the data: ${begun.error}.\n` },
  ];
}
