import { type ComponentChildren, h, type JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { moment, size } from './format.ts';
import { Shared, useShared } from './shared.ts';

export interface Line {
  readonly name: string;
  readonly values: readonly (number | null)[];
}

export interface ChartProps {
  readonly title: string;
  readonly fromMs: number;
  readonly stepMs: number;
  readonly lines: readonly Line[];
  format(value: number): string;
  /** The times of vertical lines. */
  readonly marks: readonly number[];
  /** Stands above the plot, and gets its width in pixels. */
  above?(width: number): ComponentChildren;
}

/** The space left and right of the plot. `.marks` in the style sheet has the same. */
const axisWidth = 64;
const rightPadding = 16;
const height = 170;
const byteSteps = Array.from({ length: 50 }, (_, i) => 2 ** i);

const darkScheme = matchMedia('(prefers-color-scheme: dark)');
const isDark = new Shared(darkScheme.matches);
darkScheme.addEventListener('change', () => isDark.set(darkScheme.matches));

/** Lines over time. The legend has the values below the pointer, or the latest ones. */
export function Chart(props: ChartProps): JSX.Element {
  const { title, fromMs, stepMs, lines, format, above } = props;
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  const [index, setIndex] = useState<number | null>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;

  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setWidth(box.current?.clientWidth ?? 0));
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);

  const layout = `${width} ${useShared(isDark)} ${lines.length}`;
  useEffect(() => {
    if (width === 0) return;
    const made = new uPlot(
      optionsOf(width, () => latest.current, setIndex),
      dataOf(latest.current),
      box.current!,
    );
    plot.current = made;
    return () => made.destroy();
  }, [layout]);

  useEffect(() => plot.current?.setData(dataOf(props)), [lines, props.marks.join()]);
  const entries = lines.map(({ name, values }, i) => {
    const value = (index === null ? values.slice(-3).findLast((one) => one !== null) : values[index]) ?? null;
    return h('li', {}, h('i', { class: `line-${i}` }), `${name} `, h('b', {}, value === null ? '–' : format(value)));
  });

  return h(
    'figure',
    { 'aria-label': title },
    h(
      'figcaption',
      {},
      h('h3', {}, title),
      h('span', { class: 'legend' }, index !== null && moment(fromMs + index * stepMs)),
    ),
    above?.(width - axisWidth - rightPadding),
    h('div', { ref: box, class: 'plot', 'aria-hidden': true }),
    h('ul', { class: 'plain keys' }, entries),
  );
}

function dataOf({ fromMs, stepMs, lines }: ChartProps): uPlot.AlignedData {
  const times = (lines[0]?.values ?? []).map((_, i) => (fromMs + i * stepMs) / 1_000);
  return [times, ...lines.map(({ values }) => [...values])];
}

function optionsOf(width: number, current: () => ChartProps, onCursor: (index: number | null) => void): uPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`);
  const axis = {
    stroke: colour('soft'),
    grid: { stroke: colour('line'), width: 1 },
    ticks: { show: false },
    font: '11px system-ui, sans-serif',
  };

  const lineOf = (_: Line, i: number): uPlot.Series => {
    const stroke = colour(`line-${i}`);
    return { stroke, width: 1.6, points: { show: false, filter: isolatedPoints, size: 4, fill: stroke } };
  };

  return {
    width,
    height,
    padding: [8, rightPadding, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { y: { range: (_, _min, max) => [0, max > 0 ? max * 1.1 : 1] } },
    axes: [
      {
        ...axis,
        size: 24,
        space: 70,
        values: (_, ticks, _axis, _space, step) => ticks.map((tick) => tickText(tick, step)),
      },
      {
        ...axis,
        ...(current().format === size && { incrs: byteSteps }),
        size: axisWidth,
        values: (_, ticks) => ticks.map(current().format),
      },
    ],
    series: [{}, ...current().lines.map(lineOf)],
    hooks: {
      setCursor: [({ cursor }) => onCursor(cursor.idx ?? null)],
      drawAxes: [(plot) => drawMarks(plot, current().marks, colour('soft'))],
    },
  };
}

/** A value between two gaps has no line, so it gets a dot. */
function isolatedPoints({ data }: uPlot, series: number): number[] {
  const values = [...data[series]!];
  return values.flatMap((value, i) => (value !== null && (values[i - 1] ?? values[i + 1] ?? null) === null ? [i] : []));
}

function tickText(seconds: number, stepSeconds: number): string {
  const date = new Date(seconds * 1_000);
  if (stepSeconds >= 86_400 || date.getHours() + date.getMinutes() === 0)
    return date.toLocaleDateString(undefined, { month: 'short', day: 'numeric' });
  return date.toTimeString().slice(0, stepSeconds < 60 ? 8 : 5);
}

function drawMarks(plot: uPlot, marks: readonly number[], colour: string): void {
  const { ctx, bbox } = plot;
  ctx.save();
  Object.assign(ctx, { strokeStyle: colour, lineWidth: 1, globalAlpha: 0.6 });
  ctx.setLineDash([3, 3]);
  ctx.beginPath();

  for (const atMs of marks) {
    const x = Math.min(bbox.left + bbox.width, plot.valToPos(atMs / 1_000, 'x', true));
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
  }

  ctx.stroke();
  ctx.restore();
}
