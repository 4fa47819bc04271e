/** A line of a log. `time` is in ISO 8601, in UTC. `id` names its instance or run, or is `accessLogId`. */
export interface LogLine {
  readonly time: string;
  readonly id: string;
  readonly peer: string;
  readonly text: string;
}

/** A line must meet both conditions. */
export interface LogFilter {
  /** A text in the line, in any case. */
  readonly grep?: string | undefined;
  /** The id of a request: its line in the access log, the lines with that id, and those of its instance meanwhile. */
  readonly request?: string | undefined;
}

export const accessLogId = 'requests';

/** Clocks differ a little, and a program often prints an error after its response. */
const marginMs = 500;
const accessPattern =
  / (?<ms>\d+) ms client=\S+ host=\S+ instance=(?<instance>\S+)(?: peer=\S+)? (?<ids>id=.*?) bytes=/;

export function filteredLines(lines: readonly LogLine[], { grep, request }: LogFilter): readonly LogLine[] {
  const selected = request === undefined ? lines : linesOfRequest(lines, request);
  const wanted = grep?.toLowerCase();

  return wanted === undefined ? selected : selected.filter(({ text }) => text.toLowerCase().includes(wanted));
}

function linesOfRequest(lines: readonly LogLine[], request: string): readonly LogLine[] {
  const periods = lines.flatMap((line) => {
    const { ms, instance, ids = '' } = (line.id === accessLogId && accessPattern.exec(line.text)?.groups) || {};
    if (!ids.split(' ').some((field) => field === `id=${request}` || field === `response-id=${request}`)) return [];

    const endMs = Date.parse(line.time);
    return { line, instance, fromMs: endMs - Number(ms) - marginMs, toMs: endMs + marginMs };
  });

  const entries = new Set(periods.map(({ line }) => line));
  const isMeanwhile = ({ id, time }: LogLine): boolean =>
    periods.some(
      ({ instance, fromMs, toMs }) => id === instance && fromMs <= Date.parse(time) && Date.parse(time) <= toMs,
    );

  return lines.filter((line) =>
    line.id === accessLogId ? entries.has(line) : line.text.includes(request) || isMeanwhile(line),
  );
}
