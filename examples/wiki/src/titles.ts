import { checkSize, WikiError } from './errors.ts';
import { limits } from './limits.ts';

/** Underscores are spaces, as in MediaWiki. Control characters and marks that change the text direction are removed. */
export function normalizeTitle(input: string): string {
  // Such input is refused anyway, and `normalize` may take quadratic time.
  if (input.length > 4 * limits.titleBytes) return input;
  const visible = input.replace(/[\s_]/g, ' ').replace(/[\p{Cc}\p{Bidi_Control}]/gu, '');
  return visible.replace(/ +/g, ' ').trim().normalize('NFC');
}

export function parseTitle(input: string): string {
  const title = normalizeTitle(input);
  if (title === '') throw new WikiError(400, 'The title is empty.');
  checkSize('title', title, limits.titleBytes);
  return title;
}

/** Titles are case-sensitive, but `[[moon]]` leads to `Moon` if there is no page `moon`. */
export function capitalize(title: string): string {
  return title.replace(/^./u, (first) => first.toUpperCase());
}

/** Returns the path of a view of a page, such as `/history/Main_Page`. */
export function pathOf(view: string, title: string): string {
  // Browsers would resolve these two as relative paths, even if they are percent-encoded.
  const segment = title === '.' || title === '..' ? `${title}_` : title.replaceAll(' ', '_');
  return `/${view}/${encodeURIComponent(segment)}`;
}
