import type { Env, StateInline } from 'markdown-it';
import { limits } from '../limits.ts';
import type { Keywords } from '../storage.ts';
import { capitalize, normalizeTitle, pathOf } from '../titles.ts';
import { escapeHtml } from '../web/html.ts';

/** The titles that a page refers to. */
export interface Links {
  readonly links: Set<string>;
  readonly categories: Set<string>;
}

/** The state of one rendering. markdown-it passes it to its rules. */
export interface Context extends Links, Env {
  readonly keywords: Keywords;
}

/** `[[target]]` or `[[target|label]]`. The caption of a file may contain links. */
const linkPattern = /\[\[([^[\]|\n]{1,400})(?:\|((?:[^[\]]|\[\[[^[\]]*\]\]|\[[^[\]]*\])*))?\]\]/y;

/** Returns the page that a link leads to, without `#section`; undefined if that is no valid title. */
export function targetOf(link: string): string | undefined {
  const title = normalizeTitle(link.split('#')[0]!.replace(/^\s*:/, ''));
  return title !== '' && Buffer.byteLength(title) <= limits.titleBytes ? title : undefined;
}

/** Returns the rest of a title if it begins with one of the namespaces. */
export function nameIn(title: string, namespaces: readonly (string | undefined)[]): string | undefined {
  const [, prefix, name] = /^([^:]+?) ?: ?(.+)$/.exec(title) ?? [];
  return namespaces.some((one) => one?.toLowerCase() === (prefix ?? '').toLowerCase()) ? name : undefined;
}

/** Returns a link to a page, and records it for the backlinks. `label` is HTML. */
export function linkHtml(title: string, label: string, context: Context): string {
  context.links.add(title);
  return `<a href="${escapeHtml(pathOf('wiki', title))}">${label}</a>`;
}

/** The markdown-it rule for `[[links]]` and `[[Category:Names]]`, in both formats. */
export function wikiLinkRule(state: StateInline, isSilent: boolean): boolean {
  linkPattern.lastIndex = state.pos;
  const [whole, target, label] = linkPattern.exec(state.src) ?? [];
  if (whole === undefined || target === undefined || state.pos + whole.length > state.posMax) return false;
  state.pos += whole.length;
  if (isSilent) return true;
  const context = state.env as Context;
  const link = state.md.utils.unescapeAll(target.replaceAll('\\', '\\\\'));
  const labelHtml = label ? state.md.renderInline(label, context) : escapeHtml(link.replace(/^:/, ''));
  state.push('html_inline', '', 0).content = htmlOf(link, labelHtml, context);
  return true;
}

function htmlOf(link: string, label: string, context: Context): string {
  const title = targetOf(link);
  if (title === undefined) return label;
  if (link.startsWith(':')) return linkHtml(title, label, context);
  const category = nameIn(title, ['Category', context.keywords.category]);
  if (category !== undefined) {
    context.categories.add(capitalize(category));
    return '';
  }
  // The wiki stores no files. It shows the name and the caption, which follows the options.
  const file = nameIn(title, ['File', 'Image', context.keywords.file]);
  if (file === undefined) return linkHtml(title, label, context);
  const last = label.split('|').slice(1).at(-1) ?? '';
  const caption = /^\s*(thumb|frame|left|right|center|\w*\d+px|\w+=.*)?\s*$/.test(last) ? '' : `: ${last}`;
  return `<small>[${linkHtml(title, escapeHtml(file), context)}${caption}]</small>`;
}
