/** The steps of a recovery that bring data back. Each can be repeated. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Stream } from '../../../apps/hosting/index.ts';
import { isFirst, type Row } from '../../../management/backup/lines/index.ts';
import { localApp } from '../../../management/httpApi/index.ts';
import { restoreFenceKey } from '../../../sdk/appSdk/core/index.ts';
import { appStoresRange } from '../../../store/command/index.ts';
import { storePrefixOf } from '../../../store/records/index.ts';
import type { PreviewFilter } from '../../backupFiles/index.ts';
import { counted } from '../../health/index.ts';
import { restorePart, whenAnswered } from '../data/index.ts';
import { StoreSpace, writeRows } from '../storeRestore/index.ts';
import { type RunContext, waitPollMs } from '../workflows/index.ts';
import { imageBytesPerMsMin, imagesMsMin } from './limits.ts';
import type { RecoveryHost } from './recoveryHost.ts';
import type { RecoveryPlan, RecoverySource } from './recoverySource.ts';

/** One attempt of a recovery whose plan is verified. */
export interface Work {
  readonly host: RecoveryHost;
  readonly context: Omit<RunContext<unknown, object>, 'input' | 'state'>;
  readonly source: RecoverySource;
  readonly plan: RecoveryPlan;
  /** It has seen all records. */
  readonly previews: PreviewFilter;
  readonly isTakeover: boolean;
  readonly atMs: number | undefined;
}

/** An earlier attempt may have left keys that the repository has deleted by now. */
export async function restoreKeys({ host, context, source, plan, previews }: Work): Promise<void> {
  if (plan.verified.every(({ kind }) => kind !== 'store')) return;

  const partialStores: string[] = [];
  let expired = 0;
  async function* currentRows(): AsyncGenerator<Row> {
    for await (const row of previews.rows(source.keysOf(plan))) {
      const fenced = storeFencedBy(row);
      if (fenced !== undefined) partialStores.push(fenced);
      else if ((row.expiresAtMs ?? Infinity) > Date.now()) yield row;
      else if (isFirst(row)) expired++;
    }
  }

  const space = new StoreSpace(host.root.bridge, localApp, context.requireLease);
  const keys = await space.whileFenced(async () => {
    // The fence of a former owner must not count.
    await context.save({});
    await space.clearAll();
    return writeRows(space, currentRows());
  });

  await context.save({ partialStores });
  await context.say(
    `Restored ${counted(keys, 'key')}.${expired === 0 ? '' : ` ${expired} more have expired since they were saved.`}`,
  );
}

/** OPS-10: a store that was saved with its fence was in the middle of a restore. */
function storeFencedBy({ key }: Row): string | undefined {
  const text = key.toString('latin1');
  if (!text.endsWith(restoreFenceKey)) return undefined;

  const [store] = text.slice(appStoresRange.from.length).split(':');
  return text === storePrefixOf(store!) + restoreFenceKey ? store : undefined;
}

export async function restoreParts({ host, context, source, plan, atMs = Infinity }: Work): Promise<void> {
  for (const part of plan.verified) {
    const { kind, name } = part;
    if (kind === 'folder') await restorePart(host.data, { kind, name, snapshot: part.id }, context);
    if (kind !== 'database') continue;

    const { id: snapshot, toMs } = await source.stillStored(part);
    await restorePart(host.data, { kind, name, snapshot, atMs: atMs < toMs ? atMs : undefined }, context);
  }
}

export async function restoreStreams({ host, context, source, plan, isTakeover }: Work): Promise<void> {
  const { saved } = await source.recordsOf(plan);

  for (const known of saved.streams.filter(({ id }) => plan.missing.every(({ data }) => data !== id))) {
    const snapshot = plan.verified.find(({ data }) => data === known.id)?.id ?? '';
    const isStopped = known.isStopped || (!isTakeover && known.source.kind !== 'file');
    const stream: Stream = JSON.parse(host.seal.imported(JSON.stringify({ ...known, isStopped })));

    context.requireLease();
    const done = await host.streams.restore(stream, (...target) => host.recovery.fetchVideo(snapshot, ...target));
    if (!done.ok) throw new Error(`the stream ${stream.name} was not restored: ${done.error}`);

    await context.say(`The stream ${stream.name} is restored.`);
  }
}

/** The peers fetch the images of the restored applications by themselves. */
export async function awaitImages({ host, context, plan }: Work): Promise<void> {
  const images = plan.verified.filter(({ kind }) => kind === 'image');
  if (images.length === 0) return;

  const bytes = images.reduce((sum, image) => sum + image.bytes, 0);
  const endMs = performance.now() + imagesMsMin + bytes / imageBytesPerMsMin;
  const isExpected = (name: string): boolean => plan.missing.every((part) => part.name !== name);

  for (; ; await pause(waitPollMs)) {
    const lacking = (await whenAnswered(() => host.apps.list(), context))
      .filter(({ release }) => release > 0)
      .flatMap(({ name, services }) =>
        services.flatMap((one) => (one.imageOn?.length === 0 ? `${name}.${one.name}` : [])),
      )
      .filter(isExpected);

    if (lacking.length === 0) return context.say('The images are restored.');
    if (performance.now() > endMs)
      throw new Error(
        `no peer has fetched the image of ${lacking.join(', ')}. That needs root and the programs for containers. The logs of the peers name other causes`,
      );
  }
}
