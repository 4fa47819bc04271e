import { limits } from '../limits.ts';
import { formats, type Revision, type TitleList } from '../storage.ts';
import { nameIn } from '../text/links.ts';
import type { Conflict } from '../text/merge.ts';
import type { Rendering } from '../text/render.ts';
import { pathOf } from '../titles.ts';
import type { Edit } from '../wiki.ts';
import { Html, html } from './html.ts';

const tabs = { wiki: 'Read', edit: 'Edit', history: 'History', links: 'Links here' };

/** `live` is the revision in the view, if the browser is to follow later ones. */
function layout(title: string, content: Html, { tab = '', query = '', live = -1 } = {}): Html {
  const tabLinks = Object.entries(tab ? tabs : {}).map(
    ([view, label]) => html`<a href="${pathOf(view, title)}" aria-current="${String(view === tab)}">${label}</a>`,
  );
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} – Wiki</title><link rel="icon" href="/icon.svg"><link rel="stylesheet" href="/wiki.css">
<script type="module" src="/browser.js"></script></head>
<body><header><nav><a href="/"><b>Wiki</b></a><a href="/pages">All pages</a><a href="/recent">Recent changes</a></nav>
<form action="/search" role="search"><input type="search" name="q" value="${query}" dir="auto" required
 placeholder="Find or create a page" aria-label="Search"><button>Search</button></form></header>
<main${live >= 0 && html` data-revision="${live}" data-events="${pathOf('events', title)}"`}>
<h1 dir="auto">${title}</h1>${tab && html`<nav class="tabs">${tabLinks}</nav>`}
${content}</main></body></html>`;
}

/** Adds a notice to a page. Other content stays as it is. */
export function withStaleNotice(page: Html | string): Html | string {
  const notice = 'Some servers are unreachable. This page may be out of date, and edits wait until they are back.';
  // The first heading is that of the layout: text before it is escaped.
  return typeof page === 'string' ? page : new Html(page.markup.replace('<h1', `<p class="notice">${notice}</p><h1`));
}

function link(view: string, title: string, query = ''): Html {
  return html`<a href="${pathOf(view, title)}${query}"><bdi>${title}</bdi></a>`;
}

function byline({ atMs, author }: Revision): Html {
  const time = new Date(atMs).toISOString();
  return html`<time datetime="${time}">${time.slice(0, 10)} ${time.slice(11, 16)} UTC</time> by <bdi>${author}</bdi>`;
}

function article({ html: markup, categories }: Rendering): Html {
  const links = categories.map((name) => link('category', name));
  return html`${links.length > 0 && html`<nav class="categories">Categories: ${links}</nav>`}
<article dir="auto">${new Html(markup)}</article>`;
}

export function pageView(revision: Revision, rendering: Rendering, isLatest: boolean, redirectedFrom?: string): Html {
  const { title, number, keywords } = revision;
  const category = nameIn(title, ['Category', keywords.category]);
  const content = html`<p class="details">Revision ${number}, ${byline(revision)}
${redirectedFrom !== undefined && html` · Redirected from ${link('wiki', redirectedFrom, '?redirect=no')}`}
${category !== undefined && html` · <a href="${pathOf('category', category)}">Pages in this category</a>`}
${!isLatest && html` · <a href="${pathOf('edit', title)}?revision=${number}">Restore this revision</a>`}</p>
${article(rendering)}`;
  return layout(title, content, { tab: 'wiki', live: isLatest ? number : -1 });
}

export function missingView(title: string): Html {
  const content = html`<p>This page does not exist yet. <a href="${pathOf('edit', title)}">Create it</a>.</p>`;
  return layout(title, content, { tab: 'wiki', live: 0 });
}

export interface EditorExtras {
  readonly message?: string;
  readonly conflicts?: readonly Conflict[];
  readonly preview?: Rendering;
}

export function editorView(edit: Edit, { message, conflicts = [], preview }: EditorExtras = {}): Html {
  const versions = conflicts.map(
    ({ theirs, mine }) => html`<div class="conflict">
<section><h2>Saved meanwhile</h2><pre dir="auto">${theirs}</pre></section>
<section><h2>Your edit</h2><pre dir="auto">${mine}</pre></section></div>`,
  );
  const options = formats.map((format) => html`<option${format === edit.format && html` selected`}>${format}</option>`);
  // Browsers drop one line end after the start tag of a textarea.
  const content = html`<p class="notice" role="status">${message}</p>${versions}
<form class="editor" method="post" action="${pathOf('edit', edit.title)}">
<input type="hidden" name="base" value="${edit.base}">
<textarea name="text" dir="auto" aria-label="Text" placeholder="Link to pages with [[Title]]. Add [[Category:Name]].">
${edit.text}</textarea>
<label>Summary <input name="comment" value="${edit.comment}" dir="auto" maxlength="${limits.commentBytes}"></label>
<label>Your name <input name="author" value="${edit.author}" dir="auto" maxlength="${limits.authorBytes}"></label>
<label>Format <select name="format">${options}</select></label>
<p><button class="primary">Save</button> <button name="preview" value="yes">Preview</button>
<a class="discard" href="${pathOf('wiki', edit.title)}?redirect=no">Discard</a></p></form>
${preview && article(preview)}`;
  return layout(edit.title, content, { tab: 'edit', live: edit.base });
}

function changeList(revisions: readonly Revision[], hasTitles: boolean): Html {
  const rows = revisions.map((revision) => {
    const { title, number, bytes, comment } = revision;
    return html`<li>${hasTitles && html`<b>${link('wiki', title)}</b> · `}
<a href="${pathOf('wiki', title)}?revision=${number}">Revision ${number}</a> ·
<a href="${pathOf('diff', title)}?to=${number}">Changes</a> <bdi>${comment}</bdi>
<div class="details">${byline(revision)} · ${bytes} bytes</div></li>`;
  });
  return rows.length === 0 ? html`<p>No changes.</p>` : html`<ul class="changes">${rows}</ul>`;
}

export function historyView(title: string, revisions: readonly Revision[]): Html {
  const oldest = revisions.at(-1)?.number ?? 1;
  const more = oldest > 1 && html`<p><a href="?before=${oldest}">Older revisions</a></p>`;
  return layout(title, html`${changeList(revisions, false)}${more}`, { tab: 'history' });
}

export function recentView(revisions: readonly Revision[]): Html {
  return layout('Recent changes', changeList(revisions, true));
}

export function diffView(from: number, to: Revision, diff: string): Html {
  const content = html`<form class="details">Changes from revision
<input type="number" name="from" value="${from}" min="0" aria-label="From revision"> to
<input type="number" name="to" value="${to.number}" min="1" aria-label="To revision"> <button>Compare</button></form>
<p class="details">${byline(to)} <bdi>${to.comment}</bdi></p>${new Html(diff)}`;
  return layout(to.title, content, { tab: 'history' });
}

/** `query` has the other parameters of the link to the next page. */
function titleList({ titles, next }: TitleList, query: Record<string, string> = {}): Html {
  const rows = titles.map((title) => html`<li>${link('wiki', title)}</li>`);
  if (next === undefined) return rows.length === 0 ? html`<p>No pages.</p>` : html`<ul>${rows}</ul>`;
  return html`<ul>${rows}</ul><p><a href="?${String(new URLSearchParams({ ...query, after: next }))}">More</a></p>`;
}

export function listView(heading: string, list: TitleList, tab = ''): Html {
  return layout(heading, titleList(list), { tab });
}

/** A list is undefined while the reader pages through the other one. */
export function searchView(query: string, byTitle: TitleList | undefined, byText: TitleList | undefined): Html {
  const content = html`<p>Open or create the page ${link('wiki', query)}.</p>
${byTitle && html`<h2>In titles</h2>${titleList(byTitle, { q: query, in: 'titles' })}`}
${byText && html`<h2>In texts</h2>${titleList(byText, { q: query, in: 'texts' })}`}`;
  return layout('Search', content, { query });
}

export function errorView(message: string): Html {
  return layout('Error', html`<p class="notice" role="status">${message}</p>`);
}
