import { Readable } from 'node:stream';
import { bytesOfKey, parse, type Result, success } from '../../../foundation/base/index.ts';
import { parsePolicy, textOfProblem } from '../../../management/autopilot/document/index.ts';
import { PieceReader, type SystemRecord } from '../../../management/backup/index.ts';
import { bytes, bytesKey } from '../../../sdk/client/index.ts';
import type { PinReply } from '../../../store/cell/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { logProgress } from '../../../store/state/index.ts';
import { backupStream } from '../backups/index.ts';
import { progressBytesMax } from '../changeLog/index.ts';
import { pinMsMax, recordsBytesMax, watchBeginMs } from '../core/limits.ts';
import type { Root } from '../core/root.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import {
  eventStream,
  flag,
  keyParameter,
  lateStream,
  type Operation,
  operation,
  optional,
  type PeerServices,
  reply,
  required,
  type WatchBegin,
} from '../http/index.ts';
import { isOfApps, problemOf, restoreRecords } from '../records/index.ts';

export const dataOperations: readonly Operation[] = [
  operation({
    route: 'GET /watch',
    role: 'read',
    keys: 'prefix',
    input: { prefix: keyParameter('PREFIX'), resume: optional('TOKEN'), locks: optional('1') },
    summary:
      'Changes of keys as server-sent events. `resume` or the header `Last-Event-ID` continues after a change, and `locks` adds reservations. Events named `begun` only carry a token',
    async run({ store }, input, { req }) {
      const resume = req.header('last-event-id') ?? input.resume;
      // Without a prefix a token may continue any watch: the user may read all keys then.
      const prefix = input.prefix === '' ? {} : { prefix: bytesOfKey(input.prefix) };
      const query = { locks: input.locks === '1', ...prefix, ...(resume !== undefined && { resume }) };
      const begin = (): Promise<WatchBegin> => store.as(bytesKey, bytes).watch(query);
      const first = begin();
      const early = await withTimeLimit(first, watchBeginMs);
      if (early?.ok === false && early.error.kind === 'invalid')
        return reply(`Cannot watch: ${early.error.message}.`, 400);
      return eventStream(lateStream(first, begin));
    },
  }),
  operation({
    route: 'GET /backup',
    action: 'download a backup of the cell {cell}',
    isForwardable: true,
    role: 'operate',
    keys: 'all',
    isAuditedRead: true,
    input: { cell: required('CELL'), pause: optional('ID'), base: flag },
    summary:
      'The rows of a cell that this peer leads, in the backup format. With `pause` the cell delays transactions over several cells, until `/backup-pause` or for 2.5 s. `base` adds its place in the change log',
    async run({ root, repository }, { cell, pause, base }) {
      if (base) await repository.followRecord();

      const pinned = await pinSnapshot(root, cell, pause);
      if (pinned.kind === 'refused') return reply(`Cannot back up cell ${cell} now: ${pinned.reason}.`, 503);
      return new Response(backupStream(pinned.pinnedSnapshot, base), {
        headers: { 'content-type': 'application/octet-stream' },
      });
    },
  }),
  operation({
    route: 'GET /backup-pause',
    isForwardable: true,
    role: 'operate',
    keys: 'all',
    input: { pause: required('ID') },
    summary: 'Ends that delay. JSON: true if the cell has taken part in no such transaction since its snapshot',
    run: async ({ root }, { pause }) => Response.json(await root.request(root.lifecycle.endPause, { pause })),
  }),
  operation({
    route: 'POST /backup-changes',
    action: 'download a part of the change log',
    role: 'operate',
    keys: 'all',
    keepsStatus: true,
    isAuditedRead: true,
    bodyBytesMax: progressBytesMax,
    summary: 'The part of the [change log](../internals/change-log.md) that this peer has after the places in the body',
    async run({ repository }, _input, { req }) {
      const ranges = parse(logProgress, new Uint8Array(await req.arrayBuffer()));
      if (!ranges.ok) return reply('The body has no places in the change log.', 400);

      const changes = Readable.toWeb(Readable.from(repository.changesAfter(ranges.value), { objectMode: false }));
      return new Response(changes as ReadableStream, { headers: { 'content-type': 'application/octet-stream' } });
    },
  }),
  operation({
    route: 'POST /local-stores/save',
    role: 'operate',
    keys: 'all',
    keepsStatus: true,
    isUnaudited: true,
    summary:
      'Adds the last changes to the [local backups](undo.md#local-backups) of the stores, if this peer writes those',
    run: ({ repository }) =>
      repository.localStores.saveHere().then(
        () => reply('The changes are saved.'),
        ({ message }: Error) => reply(`${message}.`, 503),
      ),
  }),
  operation({
    route: 'GET /local-stores/keys',
    action: 'download the keys of {store} from a local backup',
    role: 'operate',
    keys: 'all',
    isAuditedRead: true,
    input: { store: required('APP.SERVICE'), at: required('MS'), version: required('VERSION') },
    summary: 'The keys of a store at a version, from a local backup on this peer: their number, and then lines of JSON',
    async run({ repository }, input, { req }) {
      const query = { store: input.store, atMs: Number(input.at), version: Number(input.version) };
      const isValid = /^[\w-]{1,64}\.[\w.-]{1,64}$/.test(query.store) && Number.isFinite(query.atMs + query.version);
      if (!isValid) return reply('Name a store such as shop.cache, and numbers for the time and the version.', 400);

      const done = new AbortController();
      try {
        const keys = await repository.localStores.keysHere(query, AbortSignal.any([req.raw.signal, done.signal]));
        const stream = Readable.from(keys, { objectMode: false }).once('close', () => done.abort());
        return new Response(Readable.toWeb(stream) as ReadableStream, {
          headers: { 'content-type': 'application/octet-stream' },
        });
      } catch (error) {
        done.abort();
        return reply(`${(error as Error).message}.`, 503);
      }
    },
  }),
  operation({
    route: 'PUT /records',
    action: 'restore records of the system[, as a check only{check}]',
    role: 'admin',
    input: { check: flag },
    bodyBytesMax: recordsBytesMax,
    summary:
      'Restores [records of the system](backups.md#records-of-the-system) from a piece of a backup in the body. `check` only says whether that is possible. Without passwords, applications need the deploy key once the system has run one',
    async run(peer, { check }, { req }) {
      const records = recordsIn(new Uint8Array(await req.arrayBuffer()));
      if (records === undefined) return reply('The body is not a piece of a backup with records.', 400);
      const problem = records.map(problemOf).find((one) => one !== undefined);
      if (problem !== undefined) return reply(problem, 400);

      // An application could restore a copy of itself without isolation. A system without a peer key has run none.
      const needsDeployKey = peer.hasPeerKey() && records.some(isOfApps);
      const refusal = needsDeployKey ? await peer.apps.refusalOf(req.header('x-deploy-key')) : undefined;
      return refusal === undefined ? restore(peer, records, check) : reply(refusal.text, refusal.status);
    },
  }),
];

async function pinSnapshot(root: Root, cell: string, pause: string | undefined): Promise<PinReply> {
  const pinning = root.request(root.lifecycle.pin, { cell, pause });
  const pinned = await withTimeLimit(pinning, pinMsMax);
  if (pinned !== undefined) return pinned;
  // Releases the snapshot if it still arrives.
  void pinning.then((late) => late.kind === 'pinned' && late.pinnedSnapshot.close());
  return { kind: 'refused', reason: `its leader could not write it to disk within ${pinMsMax / 1000} s` };
}

async function restore(peer: PeerServices, records: readonly SystemRecord[], isCheck: boolean): Promise<Response> {
  const policy = records.find(({ name }) => systemRecords.policy.matches(name));
  const document = policy === undefined ? '' : systemRecords.policy.codec.decode(policy.value).text;
  const values = parsePolicy(document);
  if (!values.ok)
    return reply(
      `The policy in the backup is invalid in this version:\n${values.error.map(textOfProblem).join('\n')}`,
      400,
    );

  const others = isCheck ? [] : records.filter((one) => one !== policy);
  const apps = others.filter(({ name }) => systemRecords.apps.matches(name));
  const warnings = await peer.apps.domains.restoreWarnings(
    apps.map(({ value }) => systemRecords.apps.codec.decode(value)),
  );

  let stored: Result<unknown, string> = await restoreRecords(peer.root, others, peer.seal);
  if (stored.ok && peer.security !== undefined) stored = await peer.security.reseal();

  const hasPolicy = stored.ok && policy !== undefined && !isCheck;
  const notes = hasPolicy ? await peer.policy.restore(document, values.value) : success([]);
  if (!stored.ok) return notRestored(stored.error);
  if (!notes.ok) return notRestored(notes.error);
  if (isCheck) return reply('The records can be restored.');

  return reply(['The records are restored.', ...warnings, ...notes.value].join('\n'));
}

function notRestored(reason: string): Response {
  return reply(`The records of the system cannot be restored: ${reason}. Try again later.`, 503);
}

function recordsIn(body: Uint8Array): readonly SystemRecord[] | undefined {
  const reader = new PieceReader();
  reader.add(body);
  const piece = reader.next();
  return piece.ok && piece.value?.kind === 'records' && reader.remaining === 0 ? piece.value.records : undefined;
}
