// Runs in the browser: live updates, drafts and repeated saves. Reading and editing also work without it.
const retryMs = 500;
const saveAttemptsMax = 30;
const requestMsMax = 20_000;
/** Two heartbeats of `events.ts`, and some slack. */
const silenceMsMax = 25_000;
const draftKey = `draft ${location.pathname}${location.search}`;

const main = (): HTMLElement => document.querySelector('main')!;
const editor = () => document.querySelector<HTMLFormElement>('form.editor');
const field = (name: string) => editor()!.elements.namedItem(name) as HTMLInputElement;
const parse = (markup: string) => new DOMParser().parseFromString(markup, 'text/html');
const pause = () => new Promise((resolve) => setTimeout(resolve, retryMs));

let events: EventSource | undefined;
let reconnectTimer: number | undefined;
let latest = 0;
let isRefreshing = false;
let isSubmitting = false;

function notify(message: string): void {
  document.querySelector('[role=status]')!.textContent = message;
}

/** A hidden tab holds no stream, because browsers open only six HTTP/1.1 connections to a host. */
function follow(): void {
  events?.close();
  clearTimeout(reconnectTimer);
  const path = main().dataset.events;
  if (path === undefined || document.hidden) return;
  const reconnectIn = (ms: number): void => {
    clearTimeout(reconnectTimer);
    reconnectTimer = window.setTimeout(follow, ms);
  };
  events = new EventSource(path);
  reconnectIn(silenceMsMax);
  // An EventSource gives up after an error status, such as that of a proxy without an instance.
  events.onerror = () => reconnectIn(retryMs);
  events.onmessage = ({ data }) => {
    reconnectIn(silenceMsMax);
    latest = Math.max(latest, Number(data));
    void refresh();
  };
}

async function refresh(): Promise<void> {
  const isStale = () => latest > Number(main().dataset.revision);
  if (isRefreshing || isSubmitting || !isStale()) return;
  if (editor()) return notify('This page has a newer revision. Your edit will be merged with it when you save.');
  isRefreshing = true;
  while (isStale()) {
    const page = await request(`${location.pathname}?redirect=no`);
    if (page?.response.ok) main().replaceWith(page.document.querySelector('main')!);
    if (isStale()) await pause();
  }
  isRefreshing = false;
}

/** Returns undefined if the response is lost or a server error. */
async function request(url: string, init?: RequestInit) {
  try {
    const response = await fetch(url, { ...init, signal: AbortSignal.timeout(requestMsMax) });
    return response.status >= 500 ? undefined : { response, document: parse(await response.text()) };
  } catch {
    return undefined;
  }
}

/** The server recognizes a repeated save, so it is safe to send one until it is answered. */
async function submit(form: HTMLFormElement, button: HTMLElement | null): Promise<void> {
  const body = new URLSearchParams([...new FormData(form, button)] as string[][]);
  for (let attempt = 0; attempt < saveAttemptsMax; attempt++) {
    const page = await request(form.action, { method: 'POST', body });
    if (page === undefined) {
      notify('No answer from the wiki. Trying again …');
      await pause();
    } else if (page.response.redirected) {
      sessionStorage.removeItem(draftKey);
      return location.assign(page.response.url);
    } else if (page.document.querySelector('form.editor')) {
      main().replaceWith(page.document.querySelector('main')!);
      main()
        .querySelector(page.response.ok ? 'article' : 'h1')
        ?.scrollIntoView();
      return saveDraft();
    } else return notify(page.document.querySelector('[role=status]')?.textContent ?? page.response.statusText);
  }
  notify('The wiki does not answer. Your text is still here: save again later.');
}

/** The draft includes its base revision, so that a restored draft is merged with later edits. */
function saveDraft(): void {
  try {
    localStorage.setItem('author', field('author').value);
    sessionStorage.setItem(draftKey, JSON.stringify([...new FormData(editor()!)]));
  } catch {
    // The storage is full or disabled. The text stays in the form.
  }
}

function restoreDraft(): void {
  field('author').value ||= localStorage.getItem('author') ?? '';
  const draft = sessionStorage.getItem(draftKey);
  if (draft === null) return;
  for (const [name, value] of JSON.parse(draft) as [string, string][]) field(name).value = value;
  notify('This is your unsaved draft.');
}

document.addEventListener('submit', async (event) => {
  const form = editor();
  if (form === null || event.target !== form) return;
  event.preventDefault();
  if (isSubmitting) return;
  // Text that was typed during the request would be lost with the form.
  const { text } = form;
  isSubmitting = text.readOnly = true;
  await submit(form, event.submitter);
  isSubmitting = text.readOnly = false;
});
document.addEventListener('input', ({ target }) => editor()?.contains(target as Node) && saveDraft());
document.addEventListener(
  'click',
  ({ target }) => (target as Element).matches('.discard') && sessionStorage.removeItem(draftKey),
);
document.addEventListener('visibilitychange', follow);
follow();
if (editor()) restoreDraft();
