import type { DecisionReport, LoadReport, LoopsReport } from '../../httpApi/index.ts';
import { element, make, write } from './element.ts';
import { ago } from './figures.ts';
import { LoadChart } from './loadChart.ts';
import { LoadHistory } from './loadHistory.ts';

const hourMs = 3_600_000;
const timeoutMs = 30_000;
/** How often the last decisions are read. */
const pollMs = 10_000;
/** Loads change once a minute. If it takes long to read them, the peer rests for this many times as long. */
const loadsMs = 60_000;
const restTimes = 10;
/** Loads arrive up to this much later than they were measured. */
const lateMs = 180_000;
/** Decisions in the list, and those that are read for the marks. */
const listed = 10;
const marked = 1_000;
/** The address of the page ends in this and the name of a cell or peer to show the decisions about it. */
const about = '#about/';

interface Selection {
  /** A cell or a peer. */
  readonly subject: string;
  readonly decisions: readonly DecisionReport[];
}

const chart = new LoadChart();
const history = new LoadHistory();
const range = element<HTMLSelectElement>('hours');
/** The time that is shown, in hours. */
let hours = 1;
/** How far the clock of the peer is ahead of the clock of this machine. */
let aheadMs = 0;
/** When the loads were read, and when they are read again. */
let readMs = 0;
let nextMs = 0;
let latest: readonly DecisionReport[] | undefined;
let selection: Selection | undefined;
let refreshes = Promise.resolve();

/** The link that shows the decisions about a cell or a peer. */
export function linkAbout(subject: string): string {
  return about + encodeURIComponent(subject);
}

/** Shows from now on what the feedback loops do. */
export function watchLoops(): void {
  range.addEventListener('change', () => void refresh());
  addEventListener('hashchange', () => {
    void refresh();
    element('decisions-title').scrollIntoView({ block: 'nearest' });
  });
  addEventListener('resize', draw);
  document.addEventListener('visibilitychange', () => void refresh());
  void poll();
}

/** Asks again and again while the page is visible. */
async function poll(): Promise<void> {
  await refresh();
  setTimeout(() => void poll(), pollMs);
}

/** Reads and shows what is new. One refresh ends before the next one begins. */
function refresh(): Promise<void> {
  refreshes = refreshes.then(refreshNow);
  return refreshes;
}

async function refreshNow(): Promise<void> {
  if (document.hidden) return;
  if (hours !== Number(range.value)) {
    hours = Number(range.value);
    readMs = nextMs = 0;
  }
  try {
    showRestraints(await ask<LoopsReport>('loops'));
    latest = await ask<readonly DecisionReport[]>(`decisions?limit=${listed}`);
    history.addDecisions(latest);
    const isDue = nowMs() >= nextMs;
    if (isDue) await readLoads();
    await readSelection(isDue);
    write(element('loops-problem'), '');
  } catch (error) {
    // The peer cannot read its records now, or does not answer.
    write(element('loops-problem'), (error as Error).message);
  }
  draw();
  showDecisions();
}

/** Draws the loads when they are known: else the picture would say that there are none. */
function draw(): void {
  if (readMs > 0) chart.draw(history, hours, nowMs());
}

/** Reads what is new since the last time. */
async function readLoads(): Promise<void> {
  const beganMs = nowMs();
  const missing = Math.min(hours, (beganMs - readMs + lateMs) / hourMs);
  try {
    history.addLoads(await ask<readonly LoadReport[]>(`loads?hours=${missing}`));
    history.addDecisions(await ask<readonly DecisionReport[]>(`decisions?limit=${marked}`));
    history.forgetBefore(beganMs - 24 * hourMs);
    readMs = beganMs;
  } finally {
    // The first minute is shown as soon as it is there.
    nextMs = nowMs() + Math.max(history.hasLoads ? loadsMs : 0, (nowMs() - beganMs) * restTimes);
  }
}

/** The peer may search all its decisions for those about one subject, so they are not read at every poll. */
async function readSelection(isDue: boolean): Promise<void> {
  const { hash } = location;
  const subject = hash.startsWith(about) ? decodeURIComponent(hash.slice(about.length)) : undefined;
  if (subject === undefined) selection = undefined;
  else if (isDue || subject !== selection?.subject)
    selection = { subject, decisions: await ask(`decisions?limit=${listed}&subject=${encodeURIComponent(subject)}`) };
}

async function ask<T>(path: string): Promise<T> {
  const options = { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) } as const;
  const response = await fetch(path, options).catch(() => undefined);
  if (response === undefined) throw new Error('This peer does not answer, so this part may be out of date.');
  if (!response.ok) throw new Error(await response.text());
  aheadMs = Date.parse(response.headers.get('date') ?? '') - Date.now() || 0;
  return (await response.json()) as T;
}

/** The time of the peer. */
function nowMs(): number {
  return Date.now() + aheadMs;
}

/** Says which loops do not act, and what changes that. */
function showRestraints({ held, loops }: LoopsReport): void {
  const names = new Map<string, string[]>(held.length > 0 ? [[restraintText('held', ''), [...held]]] : []);
  for (const { name, axis, restraint } of loops) {
    if (restraint === '' || held.includes(name)) continue;
    const text = restraintText(restraint, axis);
    names.set(text, [...(names.get(text) ?? []), name]);
  }
  const items = rows(element('restraints'), names.size, () => make('li', ''));
  for (const [i, [text, those]] of [...names].entries()) write(items[i]!, text.replace('LOOPS', those.join(', ')));
}

function restraintText(restraint: Exclude<LoopsReport['loops'][number]['restraint'], ''>, axis: string): string {
  switch (restraint) {
    case 'held':
      return 'Held on all peers: LOOPS. selfman resume lets them go on.';
    case 'off':
      return `Off: LOOPS. To let them act, set loops.${axis} to act with selfman policy set.`;
    case 'advises':
      return `Only advising: LOOPS. To let them act, set loops.${axis} to act with selfman policy set.`;
    case 'inherited':
      return 'Only advising: LOOPS. An earlier version began this system. They act after selfman policy set.';
    case 'demoted':
      return 'Only advising for an hour: LOOPS. It moved leaders back and forth.';
  }
}

function showDecisions(): void {
  write(
    element('decisions-title'),
    selection === undefined ? 'Last decisions' : `Decisions about ${selection.subject}`,
  );
  element('decisions-all').hidden = selection === undefined;
  const decisions = selection?.decisions ?? latest ?? [];
  const nothing = selection === undefined ? 'The loops have not decided anything yet.' : 'No loop has changed it.';
  write(element('decisions-none'), latest === undefined || decisions.length > 0 ? '' : nothing);
  const items = rows(element('decisions'), decisions.length, newItem);
  for (const [i, { atMs, loop, text }] of decisions.entries()) {
    const [time, name, sentences] = items[i]!.children;
    time!.setAttribute('title', new Date(atMs).toLocaleString());
    write(time!, ago(nowMs() - atMs));
    write(name!, loop);
    write(sentences!, text);
  }
}

function newItem(): HTMLElement {
  const item = make('li', '');
  item.append(make('time', ''), make('b', ''), make('span', ''));
  return item;
}

/** The items of a list, after adding or removing some at its end. */
function rows(list: Element, length: number, add: () => Element): HTMLCollection {
  while (list.children.length > length) list.lastElementChild!.remove();
  while (list.children.length < length) list.append(add());
  return list.children;
}
