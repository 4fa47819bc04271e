/** The pages by which two releases are compared. */
import type { Release } from '../app.ts';
import { watchedPathOf } from '../rollout/pathWatch.ts';
import { isPublic } from '../service/index.ts';
import { admissionPagesMax, pagesMax } from './limits.ts';

export interface Page {
  readonly service: string;
  /** With its query. It may have secrets. */
  readonly url: string;
}

export interface PageReply {
  /** Where the redirects have ended. */
  readonly url: string;
  /** Missing without a whole response. */
  readonly status?: number;
  readonly type?: string | undefined;
}

export interface ReadPage extends Page {
  readonly reply: PageReply;
}

/** Returns the first page of each public service, and then one URL for each path in `served`. */
export function pagesOf({ services }: Pick<Release, 'services'>, served: readonly Page[]): readonly Page[] {
  const shown = services.filter(isPublic);
  const first = shown.map(({ name, path }) => ({ service: name, url: path }));
  const pages = new Map<string, Page>();

  for (const page of [...first, ...served.filter(({ service }) => shown.some(({ name }) => name === service))]) {
    const key = `${page.service} ${pathOf(page)}`;
    if (!pages.has(key) && pages.size < pagesMax) pages.set(key, page);
  }

  return [...pages.values()];
}

/** Returns those that any crawler could request. A query or an id may stand for an action, which must not run again. */
export function admissionPagesOf(pages: readonly Page[]): readonly Page[] {
  return pages.filter((page) => pathOf(page) === page.url).slice(0, admissionPagesMax);
}

/** Returns the path without its query and its ids, which may be secrets. */
function pathOf({ url }: Pick<Page, 'url'>): string {
  return watchedPathOf('', url).trimStart();
}

export function isFailure({ status }: PageReply): boolean {
  return status === undefined || status >= 500;
}

function isSuccess({ status }: PageReply): boolean {
  return status !== undefined && status < 400;
}

/** Returns a clause such as `/items/* of web gets status 500`. */
export function textOfReply({ service, url, reply: { status } }: ReadPage): string {
  return `${pathOf({ url })} of ${service} gets ${status === undefined ? 'no whole response' : `status ${status}`}`;
}

/** Whether a new release has broken a page. A script or a picture may have got another name. */
export function isBroken(before: ReadPage, after: PageReply): boolean {
  const { type = '' } = before.reply;
  if (isFailure(before.reply) || isSuccess(after)) return false;
  if (isFailure(after)) return true;

  const hasFixedName = type === 'text/html' || (/[/+]json$/.test(type) && pathOf(before) === before.url.split('?')[0]);
  return isSuccess(before.reply) && hasFixedName && after.status !== 429;
}

/** Returns a clause about what the new release has broken; undefined if nothing. Both lists have the same pages. */
export function damageIn(before: readonly ReadPage[], after: readonly ReadPage[]): string | undefined {
  const broken = after.filter(({ reply }, i) => isBroken(before[i]!, reply));
  const [first] = broken;
  if (first === undefined) return commonDetourIn(before, after);

  const { status } = before[after.indexOf(first)]!.reply;
  const others = broken.length > 1 ? `, and ${broken.length - 1} more pages are broken` : '';
  return `${textOfReply(first)} in place of ${status}${others}`;
}

/** A program that has not found its data sends each visitor to its installer. */
function commonDetourIn(before: readonly ReadPage[], after: readonly ReadPage[]): string | undefined {
  const endsOf = (pages: readonly ReadPage[]): ReadonlySet<string> =>
    new Set(pages.filter((_, i) => before[i]!.reply.type === 'text/html').map(({ reply }) => pathOf(reply)));

  const [end, other] = endsOf(after);
  const former = endsOf(before);
  return other === undefined && former.size > 1 ? `all pages now lead to ${end}` : undefined;
}

/** Returns a clause that counts the pages, and those which have shown nothing. */
export function textOfComparison(pages: readonly ReadPage[]): string {
  const refused = pages.filter(({ reply }) => !isSuccess(reply)).length;
  const counted = pages.length === 1 ? '1 page replies' : `${pages.length} pages reply`;
  if (pages.length === 0) return 'it passes its checks, and has no pages';

  return `it passes its checks, and ${counted} as before${refused > 0 ? ` (${refused} with a refusal, as without a login)` : ''}`;
}
