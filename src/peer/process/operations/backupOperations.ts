import { z } from 'zod';
import { streamNamePattern } from '../../../apps/hosting/index.ts';
import { attempt, levelFor } from '../../../foundation/base/index.ts';
import { locationOf, stateIdPattern } from '../../../management/backup/index.ts';
import { shareScopes } from '../../../management/httpApi/index.ts';
import { workflowLines } from '../appRoutes/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { publishBytesMax } from '../core/limits.ts';
import {
  flag,
  jsonOr,
  lines,
  type Operation,
  operation,
  optional,
  reply,
  required,
  textOrEmpty,
} from '../http/index.ts';
import { recoveryBytesMax } from '../repository/index.ts';
import { parseRestoreRequest } from '../storeRestore/index.ts';
import { sitesSchema, srtAddressSchema } from './streamInput.ts';
import { isLoopbackPort } from './streamOperations.ts';

const recovering = { role: 'admin', needsDeployKey: true, bodyBytesMax: recoveryBytesMax } as const;
const hexadecimal = z.string().regex(/^[0-9a-f]{8,128}$/);

const recoverySchema = z.object({
  id: hexadecimal,
  address: z.string().refine((address) => locationOf(address) !== undefined),
  password: hexadecimal,
  isRehearsal: z.boolean().optional(),
});

const dateMsMax = 8.64e15;
const systemId = z.string().max(128);
const commandSchema = recoverySchema.pick({ address: true, password: true }).extend({
  printedBy: systemId,
  system: systemId.optional(),
  atMs: z.number().optional(),
  bucketAt: z.union([z.int().min(0).max(dateMsMax), z.string().regex(stateIdPattern)]).optional(),
  isTakeover: z.boolean(),
  allowsMissing: z.boolean(),
});

const streamSchema = z.object({
  name: z.string().regex(streamNamePattern),
  id: hexadecimal,
  source: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('test') }),
    z.object({ kind: z.literal('url'), url: z.string() }),
    z.object({ kind: z.literal('listen'), peer: z.string(), address: z.string().refine(isLoopbackPort) }),
    z.object({ kind: z.literal('srt'), address: srtAddressSchema, passphrase: z.string() }),
    z.object({ kind: z.literal('file'), index: hexadecimal, durationMs: z.number(), bytes: z.number() }),
  ]),
  heights: z.array(z.int()),
  share: z.enum(shareScopes),
  publicKey: hexadecimal,
  secretKey: z.string(),
  isStopped: z.boolean(),
  isRecorded: z.boolean().exactOptional(),
  isEnded: z.boolean().exactOptional(),
  linkSeries: hexadecimal.exactOptional(),
  sites: sitesSchema.exactOptional(),
  title: z.string().exactOptional(),
  captions: z.array(z.object({ language: z.string(), label: z.string(), packed: z.base64() })).exactOptional(),
});

export const backupOperations: readonly Operation[] = [
  operation({
    route: 'GET /backups',
    role: 'read',
    summary:
      'JSON: the state of the [backups to the repository](../operate/backup.md) (type `RepositoryReport`); null without one',
    run: async ({ repository }) => jsonOr('Cannot read the state of the backups', await repository.report()),
  }),
  operation({
    route: 'GET /backups/snapshots',
    role: 'operate',
    summary: 'JSON: the `snapshots` in the repository, the newest first, and `damage` if one is unreadable',
    run: async ({ repository }) => jsonOr('Cannot list the backups', await repository.repository.list(), 409),
  }),
  operation({
    route: 'POST /backups',
    action: 'back up all data',
    role: 'operate',
    summary: 'Begins a backup of all data to the repository. JSON: its time in milliseconds since 1970',
    run: async ({ repository }) => jsonOr('Cannot begin a backup', await repository.repository.beginRound(), 409),
  }),
  operation({
    route: 'POST /backups/key',
    action: 'see the password of the backup repository',
    role: 'admin',
    needsDeployKey: true,
    input: { save: flag },
    summary: 'JSON: the `address` and the `password` of the repository. `save` says that they go into a recovery file',
    run: async ({ repository }, { save }) =>
      jsonOr('Cannot read the key of the backups', await repository.access(save), 409),
  }),
  operation({
    route: 'POST /backups/store',
    action: 'restore the store {store}[ to {at}][ as {as}]',
    role: 'admin',
    needsDeployKey: true,
    keys: 'all',
    input: {
      store: required('APP.SERVICE'),
      at: required('TIME'),
      component: optional('TYPE/NAME'),
      as: optional('NAME'),
      'without-point': flag,
    },
    auditedInput: ['store', 'at', 'as', 'without-point'],
    summary:
      '[Restores a store](../operate/backup.md#restore-a-redis-store), or one component in it, to a time. It goes on if the client leaves. The response has lines of JSON (type `DeployLine`)',
    run({ longOperations }, query, context) {
      const request = parseRestoreRequest(query);
      if (!request.ok) return reply(request.error, 400);

      return workflowLines(context, longOperations, 'Nothing was restored: ', (client) =>
        longOperations.restoreStore(request.value, { ...client, mayLackPoint: query['without-point'] }),
      );
    },
  }),
  operation({
    ...recovering,
    route: 'POST /backups/recovery',
    action: 'recover a whole system from its backups',
    summary:
      '[Recovers a whole system](../operate/total-loss.md) on a new one. The body is JSON with the `address` and `password` of the repository, the id of the system that has printed them as `printedBy`, `isTakeover`, `allowsMissing`, and optionally `system`, `atMs` and `bucketAt`. It goes on if the client leaves. The response has lines of JSON (type `DeployLine`)',
    async run({ root, longOperations }, _, context) {
      const { data } = commandSchema.safeParse(await context.req.json().catch(() => undefined));
      if (data === undefined)
        return reply('Invalid body. Use JSON with address, password, printedBy, isTakeover and allowsMissing.', 400);
      if (data.bucketAt !== undefined && locationOf(data.address)?.login === undefined)
        return reply('bucketAt needs the address of a bucket. A path has no past state.', 400);
      if (data.bucketAt !== undefined && !(await reachesLevel(root, levelFor.lastingBackups)))
        return reply('bucketAt needs the current version on all peers. Upgrade them first.', 409);

      return workflowLines(context, longOperations, 'Nothing was restored: ', (client) =>
        longOperations.recover(data, client),
      );
    },
  }),
  operation({
    ...recovering,
    route: 'PUT /backups/recovery',
    action: 'begin a recovery of a whole system[, as a check only{check}]',
    input: { check: flag, restored: flag },
    summary:
      'For commands of version 0.6.0 and earlier: begins a recovery whose steps the client takes. The body is JSON with its `id`, and the `address` and `password` of the repository. With `isRehearsal`, restored databases lose their subscriptions and jobs until the system writes backups. `check` changes nothing, and `restored` says that all data is there. JSON: how far it was before (type `RecoveryPhase`)',
    async run({ root, repository: { recovery } }, { check, restored }, { req }) {
      const { data } = recoverySchema.safeParse(await req.json().catch(() => undefined));
      if (data === undefined) return reply('Invalid body. Use JSON with id, address and password.', 400);
      if (!(await reachesLevel(root, levelFor.repository)))
        return reply('A recovery needs version 0.5.0 on all peers.', 409);

      return jsonOr('Nothing was restored', await (check ? recovery.check(data) : recovery.begin(data, restored)), 409);
    },
  }),
  operation({
    ...recovering,
    route: 'PUT /backups/recovery/stream',
    action: 'restore a video stream',
    bodyBytesMax: publishBytesMax,
    input: { snapshot: textOrEmpty('ID') },
    summary:
      'For the same commands: restores the video stream in the body, with the files of a snapshot. The response has lines of JSON (type `DeployLine`)',
    async run({ streams, seal, repository: { recovery } }, { snapshot }, context) {
      const json = seal.imported(await context.req.text());
      const { data } = streamSchema.safeParse(attempt(() => JSON.parse(json)));
      if (data === undefined) return reply('Invalid body. Use a stream from system.json in a backup.', 400);

      return lines(context, async (say) => {
        const done = await streams.admin.restore(data, (...target) => recovery.fetchVideo(snapshot, ...target));
        await say(done.ok ? { kind: 'exit', code: 0 } : { kind: 'error', error: done.error });
      });
    },
  }),
  operation({
    ...recovering,
    route: 'DELETE /backups/recovery',
    action: 'end the recovery',
    summary: 'Ends the recovery, so that it cannot overwrite this system again',
    run: async ({ repository }) => jsonOr('Cannot end the recovery', await repository.recovery.end()),
  }),
];
