import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { AppNodesReport } from '../../../management/httpApi/index.ts';
import {
  type InspectionRequest,
  inspectionMs,
  instanceOf,
  jsonIn,
  nodesShownMax,
  printable,
  requestKey,
  responseKey,
} from '../../../sdk/appSdk/core/index.ts';
import { inspectionMsMax, inspectionPollMs } from '../core/limits.ts';
import type { AppStore, AppStores } from './appStores.ts';

const text = z.string().transform(printable);
const responseSchema = z.object({
  found: z.int().min(0),
  error: text.optional(),
  nodes: z.array(
    z.object({
      kind: z.enum(['system', 'component', 'port', 'channel', 'attribute']),
      path: text,
      type: text.exactOptional(),
      state: text.exactOptional(),
      waiting: z.number().exactOptional(),
      value: z.unknown().exactOptional(),
      attributes: z.record(text, z.unknown()).exactOptional(),
    }),
  ),
});

type Responses = ReadonlyMap<string, z.infer<typeof responseSchema> | undefined>;

/** Sends a query to all instances of an application through its stores. Undefined if no instance has opened one. */
export async function inspectApp(
  stores: AppStores,
  app: string,
  request: InspectionRequest,
): Promise<Result<AppNodesReport | undefined, string>> {
  const found = await stores.read(app);
  if (!found.ok) return found;

  const used = found.value.filter(({ view }) => view.holders.length > 0);
  if (used.length === 0) return success(undefined);

  const all = [];
  for (const result of await Promise.all(used.map((store) => responsesIn(stores, store, request)))) {
    if (!result.ok) return result;
    all.push(...[...result.value].map(([holder, response]) => ({ instance: printable(instanceOf(holder)), response })));
  }

  const nodes = all.flatMap(({ instance, response }) => response?.nodes.map((node) => ({ ...node, instance })) ?? []);
  return success({
    found: all.reduce((sum, { response }) => sum + (response?.found ?? 0), 0),
    nodes: nodes.sort((a, b) => a.path.localeCompare(b.path, 'en', { numeric: true })).slice(0, nodesShownMax),
    silent: all.filter(({ response }) => response === undefined).map(({ instance }) => instance),
    errors: [...new Set(all.flatMap(({ response }) => response?.error ?? []))],
  });
}

async function responsesIn(
  stores: AppStores,
  { prefix, view }: AppStore,
  request: InspectionRequest,
): Promise<Result<Responses, string>> {
  const id = randomBytes(8).toString('hex');
  const written = await stores.store.put(prefix + requestKey(id), request, { expiresAfterMs: inspectionMs });
  if (!written.ok) return failure(written.error.message);

  const endMs = performance.now() + inspectionMsMax;
  for (;;) {
    await delay(inspectionPollMs);
    const rows = await stores.rows(prefix, responseKey(id, ''));
    const values = new Map(rows.ok ? rows.value.map(({ key, value }) => [key, jsonIn(value)]) : []);
    const responses = view.holders.map(
      (one) => [one, responseSchema.safeParse(values.get(responseKey(id, one))).data] as const,
    );
    if (performance.now() < endMs && responses.some(([, response]) => response === undefined)) continue;

    await stores.store.delete(prefix + requestKey(id));
    return rows.ok ? success(new Map(responses)) : rows;
  }
}
