import type { DecisionReport } from '../../httpApi/index.ts';
import { element, make, shape } from './element.ts';
import { count, percent } from './figures.ts';
import type { DecisionGroup, LoadHistory, LoadPoint, PeerLoads } from './loadHistory.ts';

const hourMs = 3_600_000;
/** The loads are drawn between these heights, in pixels of the picture. The marks and the times are below. */
const plotTop = 8;
const plotBottom = 150;
const marksAt = 170;
const timesAt = 204;
/** A chart of more than an hour shows the mean of each period of this length. */
const longStepMs = 600_000;
/** Space for the labels on the left, and for half a mark on the right. */
const left = 40;
const right = 12;
/** Two marks are at least this far apart. */
const markPx = 22;
/** Peers with a colour of their own; in a larger system these are the busiest ones. */
const colours = 5;
/** Decisions that are shown for one mark. */
const sentencesMax = 4;
/** The possible values of the chart's top line, as shares of a core. */
const scales = [0.1, 0.2, 0.5, 1, 2, 4, 8, 16, 32, 64];

/** The ranges that the chart covers. */
interface Frame {
  readonly fromMs: number;
  readonly toMs: number;
  readonly width: number;
  /** The share of a core at the top. */
  readonly most: number;
}

/** The load of each peer over time, with a mark for each decision of a loop. */
export class LoadChart {
  readonly #legend = element('load-legend');
  readonly #svg = element('load').appendChild(shape('svg', {}));
  readonly #tip = element('load').appendChild(make('div', ''));
  readonly #marks = this.#svg.appendChild(shape('g', {}));
  readonly #plot = this.#svg.appendChild(shape('g', { class: 'plot' }));
  /** The groups of the marks, by the number of their first decision. */
  #groups: ReadonlyMap<number, DecisionGroup> = new Map();
  /** The mark whose decisions are shown. */
  #shown: number | undefined;

  constructor() {
    this.#tip.hidden = true;
  }

  /** Draws the last hours before `toMs`. */
  draw(history: LoadHistory, hours: number, toMs: number): void {
    const { clientWidth: width, clientHeight: height } = this.#svg;
    this.#svg.setAttribute('viewBox', `0 0 ${width} ${height}`);
    const fromMs = toMs - hours * hourMs;
    const peers = history.loadsSince(fromMs, hours > 1 ? longStepMs : 1);
    const coloured = busiest(peers);
    const frame = { fromMs, toMs, width, most: scaleOf(peers) };
    const lines = peers.map((one) =>
      shape('path', { class: toneOf(one.peer, coloured), d: pathOf(one.points, frame) }),
    );
    // Peers with a colour are on top.
    lines.sort((a, b) => Number(b.classList.contains('others')) - Number(a.classList.contains('others')));
    this.#plot.replaceChildren(...loadAxis(frame), ...timeAxis(frame, hours), ...lines);
    this.#label(peers, coloured, frame);
    this.#mark(history.groupsSince(fromMs, (hours * hourMs * markPx) / (width - left - right)), frame);
  }

  /** Names the lines, with the present load of the peers that have measured it lately. */
  #label(peers: readonly PeerLoads[], coloured: readonly string[], { fromMs, toMs }: Frame): void {
    const lateMs = toMs - (toMs - fromMs) / 10;
    const labels = peers.flatMap(({ peer, points }) => {
      const { atMs, core } = points.at(-1)!;
      const text = atMs < lateMs ? peer : `${peer} ${percent(core)}`;
      return coloured.includes(peer) ? [label(text, toneOf(peer, coloured))] : [];
    });
    const others = peers.length - coloured.length;
    if (others > 0) labels.push(label(count(others, 'other peer'), 'others'));
    if (peers.length === 0) labels.push(make('li', 'No load has been measured yet. The first minute appears soon.'));
    else if (toMs - fromMs > hourMs) labels.push(make('li', 'Means of 10 minutes'));
    this.#legend.replaceChildren(...labels);
  }

  /** A mark that is still there is kept: it may have the focus. */
  #mark(groups: readonly DecisionGroup[], frame: Frame): void {
    this.#groups = new Map(groups.map((group) => [group.decisions[0]!.number, group]));
    const known = new Map([...this.#marks.children].map((mark) => [Number(mark.getAttribute('data-number')), mark]));
    for (const [number, mark] of known) if (!this.#groups.has(number)) mark.remove();
    for (const [i, [number, group]] of [...this.#groups].entries()) {
      const mark = known.get(number) ?? this.#newMark(number);
      if (this.#marks.children[i] !== mark) this.#marks.insertBefore(mark, this.#marks.children[i] ?? null);
      drawMark(mark, group, xOf(group.atMs, frame));
    }
    this.#show(this.#shown);
  }

  #newMark(number: number): SVGElement {
    const mark = shape('g', { 'data-number': number, tabindex: 0, role: 'img' });
    mark.addEventListener('pointerenter', () => this.#show(number));
    mark.addEventListener('pointerleave', () => {
      if (document.activeElement !== mark) this.#show(undefined);
    });
    mark.addEventListener('focus', () => this.#show(number));
    mark.addEventListener('blur', () => this.#show(undefined));
    mark.addEventListener('click', () => mark.focus());
    mark.addEventListener('keydown', ({ key }) => {
      if (key === 'Escape') mark.blur();
    });
    return mark;
  }

  /** Shows the sentences of a mark below it. */
  #show(number: number | undefined): void {
    const group = number === undefined ? undefined : this.#groups.get(number);
    this.#shown = group && number;
    this.#tip.hidden = group === undefined;
    if (group === undefined) return;
    this.#tip.replaceChildren(
      make('b', clock(group.atMs)),
      ...sentencesOf(group.decisions).map((text) => make('p', text)),
    );
    const mark = this.#marks.querySelector(`[data-number="${number}"]`)!.getBoundingClientRect();
    const { left: from, width } = this.#svg.getBoundingClientRect();
    const wanted = mark.left + mark.width / 2 - from - this.#tip.offsetWidth / 2;
    this.#tip.style.left = `${Math.max(0, Math.min(width - this.#tip.offsetWidth, wanted))}px`;
  }
}

function xOf(atMs: number, { fromMs, toMs, width }: Frame): number {
  return left + ((atMs - fromMs) / (toMs - fromMs)) * (width - left - right);
}

/** The names of the peers that get a colour, in the order of the colours. */
function busiest(peers: readonly PeerLoads[]): readonly string[] {
  const work = ({ points }: PeerLoads): number => points.reduce((sum, { core }) => sum + core, 0);
  const chosen = peers.length <= colours ? peers : [...peers].sort((a, b) => work(b) - work(a)).slice(0, colours);
  return chosen.map(({ peer }) => peer).sort();
}

function scaleOf(peers: readonly PeerLoads[]): number {
  const most = Math.max(0, ...peers.flatMap(({ points }) => points.map(({ core }) => core)));
  return scales.find((scale) => scale >= most) ?? most;
}

function toneOf(peer: string, coloured: readonly string[]): string {
  const place = coloured.indexOf(peer);
  return place < 0 ? 'others' : `peer${place + 1}`;
}

function label(text: string, tone: string): HTMLElement {
  const made = make('li', text);
  made.className = tone;
  return made;
}

/** The line of a peer. It has gaps where the peer measured nothing. */
function pathOf(points: readonly LoadPoint[], frame: Frame): string {
  const pauses = points.slice(1).map(({ atMs }, i) => atMs - points[i]!.atMs);
  const usualMs = [...pauses].sort((a, b) => a - b)[Math.floor(pauses.length / 2)] ?? 0;
  const steps = points.map(({ atMs, core }, i) => {
    const at = `${xOf(atMs, frame).toFixed(1)} ${yOf(core, frame).toFixed(1)}`;
    // A single minute is a dot.
    return i > 0 && pauses[i - 1]! < usualMs * 3 ? `L${at}` : `M${at}h0`;
  });
  return steps.join('');
}

function yOf(share: number, { most }: Frame): number {
  return plotBottom - (share / most) * (plotBottom - plotTop);
}

function loadAxis(frame: Frame): SVGElement[] {
  return [0, frame.most / 2, frame.most].flatMap((share) => {
    const y = yOf(share, frame);
    return [
      shape('line', { x1: left, x2: frame.width - right, y1: y, y2: y }),
      shape('text', { x: left - 6, y: y + 4, 'text-anchor': 'end' }, percent(share)),
    ];
  });
}

function timeAxis(frame: Frame, hours: number): SVGElement[] {
  const stepMs = hours > 1 ? 6 * hourMs : hourMs / 4;
  const times: SVGElement[] = [];
  for (let atMs = new Date(frame.fromMs).setHours(0, 0, 0, 0); atMs <= frame.toMs; atMs += stepMs) {
    if (atMs < frame.fromMs) continue;
    times.push(shape('text', { x: xOf(atMs, frame), y: timesAt, 'text-anchor': 'middle' }, clock(atMs)));
  }
  return times;
}

function clock(atMs: number): string {
  return new Date(atMs).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
}

function drawMark(mark: Element, { decisions }: DecisionGroup, x: number): void {
  const { length } = decisions;
  const tone = toneOfGroup(decisions);
  const radius = length > 99 ? 11 : length > 1 ? 9 : tone === 'repair' ? 4 : 7;
  mark.setAttribute('class', tone);
  mark.setAttribute('transform', `translate(${x.toFixed(1)})`);
  mark.setAttribute('aria-label', sentencesOf(decisions).join(' '));
  mark.replaceChildren(
    shape('line', { y1: plotTop, y2: marksAt }),
    // The whole height can be selected: large enough for a finger.
    shape('rect', { x: -markPx / 2, y: plotTop, width: markPx, height: marksAt + markPx / 2 - plotTop }),
    shape('circle', { cy: marksAt, r: radius }),
    shape('text', { y: marksAt + 4, 'text-anchor': 'middle' }, length > 99 ? '99+' : length > 1 ? String(length) : ''),
  );
}

/** Repairs are usual and many, so that other decisions come first, and those that went wrong before all. */
function toneOfGroup(decisions: readonly DecisionReport[]): string {
  if (decisions.some(({ state }) => state === 'failed' || state === 'hurt')) return 'bad';
  const chosen = decisions.filter(({ loop }) => loop !== 'repair');
  if (chosen.length === 0) return 'repair';
  return chosen.every(({ state }) => state === 'advice') ? 'advice' : 'action';
}

function sentencesOf(decisions: readonly DecisionReport[]): readonly string[] {
  const isRepair = ({ loop }: DecisionReport): number => Number(loop === 'repair');
  const ordered = [...decisions].sort((a, b) => isRepair(a) - isRepair(b));
  const more = decisions.length - sentencesMax;
  return [...ordered.slice(0, sentencesMax).map(({ text }) => text), ...(more > 0 ? [`And ${more} more.`] : [])];
}
