/** Finds the pages that an application serves, and reads them. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import {
  damageIn,
  isBroken,
  type Page,
  type PageReply,
  pagesOf,
  type ReadPage,
  type Release,
} from '../../../apps/hosting/index.ts';
import { isPublic } from '../../../apps/hosting/service/index.ts';
import { attempt } from '../../../foundation/base/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { pageAttemptsMax, pageRetryMs, pagesAtOnce } from './limits.ts';
import { readersOfPeers, type UpdateHost, type UpdateParts } from './updateParts.ts';

export interface PageRequest {
  readonly app: string;
  readonly release: Pick<Release, 'services'>;
  readonly pages: readonly Page[];
  /** Whether the page with this index needs no further attempt. */
  isSettled(reply: PageReply, index: number): boolean;
  readonly signal: AbortSignal;
}

/** Returns those that the ingress of this peer has seen. */
export async function pagesSeenHere(
  { runner }: Pick<UpdateHost, 'runner'>,
  app: string,
  { services }: Pick<Release, 'services'>,
  left: AbortSignal,
): Promise<readonly Page[]> {
  const lists = services.filter(isPublic).map(async ({ name: service }) => {
    const urls = await runner?.runJob({ kind: 'servedUrls', id: randomUUID(), app, service }, () => undefined, left);
    return urls?.ok ? urls.value.map((url) => ({ service, url })) : [];
  });

  return pagesOf({ services }, inTurn(await Promise.all(lists)));
}

/** Returns those that any ingress has seen, and then the `stored` ones. */
export async function pagesInUse(
  parts: UpdateParts,
  app: string,
  release: Release,
  stored: string | undefined,
): Promise<readonly Page[]> {
  const texts = await Promise.all((await readersOfPeers(parts)).map((read) => read(`/apps/${app}/pages`)));
  const lists = texts.map((text = '[]') => attempt(() => JSON.parse(text) as Page[]) ?? []);

  return pagesOf(release, [...inTurn(lists), ...openPages<Page>(parts.seal, stored)]);
}

/** Takes the first of each list, then the second, and so on. */
function inTurn(lists: readonly (readonly Page[])[]): readonly Page[] {
  const ranked = lists.flatMap((pages) => pages.map((page, rank) => ({ page, rank })));

  return ranked.sort((a, b) => a.rank - b.rank).map(({ page }) => page);
}

/** URLs may have secrets. */
export function sealPages(seal: SecretSeal, pages: readonly Page[]): string {
  return seal.seal(JSON.stringify(pages));
}

/** Returns none after the key of the system has changed. */
export function openPages<T extends Page>(seal: SecretSeal, sealed: string | undefined): readonly T[] {
  return sealed !== undefined && seal.canOpen(sealed) ? JSON.parse(seal.open(sealed)) : [];
}

/** It ends with the first pages among which one stays unsettled, because a program that hangs would take hours. */
export async function readPages(
  host: UpdateHost,
  request: PageRequest,
  stopsEarly: boolean,
): Promise<readonly ReadPage[]> {
  const { pages, isSettled } = request;
  const read: ReadPage[] = [];

  while (read.length < pages.length) {
    const indices = pages.slice(read.length, read.length + pagesAtOnce).map((_, i) => read.length + i);
    read.push(...(await Promise.all(indices.map((index) => readPage(host, request, index)))));

    if (stopsEarly && indices.some((index) => !isSettled(read[index]!.reply, index))) break;
  }

  return read;
}

async function readPage(
  { runner }: UpdateHost,
  { app, release, pages, isSettled, signal }: PageRequest,
  index: number,
): Promise<ReadPage> {
  const { service, url } = pages[index]!;
  const { formerDomains, domains } = release.services.find(({ name }) => name === service)!;
  const domain = (formerDomains ?? domains)[0]?.replace('*', 'www');

  for (let attempts = 1; ; attempts++) {
    const job = { kind: 'page', id: randomUUID(), app, page: { service, url }, domain } as const;
    const reply = await runner!.runJob(job, () => undefined, signal);
    if (!reply.ok) throw new Error(reply.error);
    if (attempts === pageAttemptsMax || isSettled(reply.value, index)) return { service, url, reply: reply.value };

    await pause(pageRetryMs, undefined, { signal });
  }
}

/** Reads the pages of `before` that a new release still has. Returns a clause about what it has broken. */
export async function damageOf(
  host: UpdateHost,
  before: readonly ReadPage[],
  request: Pick<PageRequest, 'app' | 'release' | 'signal'>,
): Promise<string | undefined> {
  const pages = before.filter(({ service }) =>
    request.release.services.some((one) => one.name === service && isPublic(one)),
  );
  const isSettled = (reply: PageReply, index: number): boolean => !isBroken(pages[index]!, reply);
  const after = await readPages(host, { ...request, pages, isSettled }, true);

  return damageIn(pages.slice(0, after.length), after);
}
