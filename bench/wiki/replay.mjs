import { get } from 'node:http';
import { createInterface } from 'node:readline';
import { Client } from 'undici';
import { merge } from '../../examples/wiki/dist/text/merge.js';
import { pathOf } from '../../examples/wiki/dist/titles.js';

const clientCount = 32;
/** The pages with the most revisions are open in a browser. */
const openPages = 20;
const progressMs = 15_000;

/** With the editor these are the 20 reads of an edit. Each gets a saved revision, and returns a path. */
const view = ({ title }) => `${pathOf('wiki', title)}?redirect=no`;
const reads = [
  ...Array(14).fill(view),
  ({ title }) => pathOf('history', title),
  ({ title, number }) => `${pathOf('diff', title)}?to=${number}`,
  ({ title }) => pathOf('links', title),
  ({ title }) => `/search?q=${encodeURIComponent(title.split(/[/_-]/).slice(-2).join(' '))}`,
  () => '/recent',
];

/** Replays a trace against one system. Clients take the next revision when they are free. */
export class Replay {
  #system;
  #trace;
  #next = 0;
  #seed = 1;
  /** By title: `texts` by revision number, `sentMs` of their saves, and `done` when the last edit taken is saved. */
  #pages = new Map();
  #saved = [];
  #latencies = { read: [], save: [] };
  #counts = { byPage: 0, byParagraph: 0, corrected: 0, repeated: 0 };

  constructor(system, trace) {
    this.#system = system;
    this.#trace = trace;
    for (const { page } of trace) {
      if (!this.#pages.has(page)) this.#pages.set(page, { edits: 0, texts: [''], sentMs: [], done: undefined });
      this.#pages.get(page).edits++;
    }
  }

  async run() {
    const { name, origins, cpuSeconds } = this.#system;
    const clients = Array.from({ length: clientCount }, (_, i) => new Client(origins[i % origins.length]));
    const busiest = [...this.#pages].sort(([, a], [, b]) => b.edits - a.edits).slice(0, openPages);
    const events = [];
    const streams = busiest.map(([title], i) => follow(origins[i % origins.length], title, events));
    const progress = setInterval(() => console.log(`${name}: ${this.#next} of ${this.#trace.length}`), progressMs);
    const [startedMs, cpuBefore] = [performance.now(), cpuSeconds()];
    await Promise.all(clients.map((client) => this.#work(client)));
    const seconds = (performance.now() - startedMs) / 1_000;
    const cpu = Object.fromEntries(Object.entries(cpuSeconds()).map(([key, value]) => [key, value - cpuBefore[key]]));
    const { read, save } = structuredClone(this.#latencies);
    clearInterval(progress);
    const wrongPages = await this.#compare(clients);
    for (const one of [...streams, ...clients]) one.destroy();
    const visible = events.map(({ title, number, atMs }) => atMs - this.#pages.get(title).sentMs[number]);
    return { name, seconds, cpu, read, save, visible, wrongPages, pages: this.#pages.size, ...this.#counts };
  }

  async #work(client) {
    while (this.#next < this.#trace.length) {
      const revision = this.#trace[this.#next++];
      const page = this.#pages.get(revision.page);
      page.done = this.#edit(client, revision, page, page.done);
      await page.done;
    }
  }

  /** Opens the editor, reads, and saves after the previous edit of the page, which it may not have seen. */
  async #edit(client, revision, page, previous) {
    const editor = await this.#request(client, pathOf('edit', revision.page));
    const base = Number(/name="base" value="(\d+)"/.exec(editor.body.toString())[1]);
    for (const read of reads) await this.#request(client, this.#saved.length > 0 ? read(this.#anySaved()) : '/recent');
    await previous;
    if (base < page.texts.length - 1) {
      this.#counts.byPage++;
      // The author's change alone, applied to the text in the editor.
      const own = merge(page.texts.at(-1), page.texts[base], revision.text);
      const kind = await this.#save(client, revision, base, own.conflicts.length === 0 ? own.text : revision.text);
      if (kind !== 'conflict' && page.texts.at(-1) === revision.text) return;
      this.#counts[kind === 'conflict' ? 'byParagraph' : 'corrected']++;
    }
    await this.#save(client, revision, page.texts.length - 1, revision.text);
  }

  async #save(client, { page: title, user, comment }, base, text) {
    const page = this.#pages.get(title);
    const form = new URLSearchParams({ base, text, comment, format: 'wikitext', author: `User ${user}` });
    const sentMs = performance.now();
    const { headers } = await this.#request(client, pathOf('edit', title), String(form));
    const [kind, number] = [headers['wiki-result'], Number(headers['wiki-revision'])];
    if (number < page.texts.length) return kind;
    const stored = kind === 'saved' ? text : String((await this.#request(client, pathOf('source', title))).body);
    page.texts.push(stored);
    page.sentMs[number] = sentMs;
    this.#saved.push({ title, number });
    return kind;
  }

  /** Pages with more edits are read more often. */
  #anySaved() {
    this.#seed = (this.#seed * 48_271) % 2_147_483_647;
    return this.#saved[this.#seed % this.#saved.length];
  }

  /** Repeats a request after 503, as the wiki's editor does. Only the answered request counts. */
  async #request(client, path, form) {
    const startedMs = performance.now();
    for (let attempt = 1; ; attempt++, this.#counts.repeated++) {
      const { statusCode, headers, body } = await client.request({ path, method: form ? 'POST' : 'GET', body: form });
      const bytes = Buffer.from(await body.arrayBuffer());
      if (statusCode === 503 && attempt < 10) continue;
      if (!(form ? [303, 409] : [200]).includes(statusCode)) throw new Error(`${path}: status ${statusCode}`);
      this.#latencies[form ? 'save' : 'read'].push(performance.now() - startedMs);
      return { headers, body: bytes };
    }
  }

  /** Returns the number of pages whose text differs from the trace, or whose revisions differ from the saves. */
  async #compare(clients) {
    const finalTexts = new Map(this.#trace.map(({ page, text }) => [page, text])).entries();
    let wrongPages = 0;
    const check = async (client) => {
      for (const [title, text] of finalTexts) {
        const { headers, body } = await this.#request(client, pathOf('source', title));
        const saves = this.#pages.get(title).texts.length - 1;
        if (String(body) !== text || Number(headers['wiki-revision']) !== saves) wrongPages++;
      }
    };
    await Promise.all(clients.map(check));
    return wrongPages;
  }
}

/** Adds the first event of each revision of a page to `events`, until the returned request is destroyed. */
function follow(origin, title, events) {
  let latest = 0;
  return get(origin + pathOf('events', title), (response) => {
    const lines = createInterface({ input: response }).on('error', () => undefined);
    lines.on('line', (line) => {
      const number = Number(line.slice('data: '.length));
      for (; latest < number; latest++) events.push({ title, number: latest + 1, atMs: performance.now() });
    });
  });
}
