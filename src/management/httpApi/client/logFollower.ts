import type { LogReport, PeerReport } from '../index.ts';
import { accessLogId, filteredLines, type LogFilter, type LogLine } from './logFilter.ts';

interface PeerLog extends LogReport {
  readonly peer: PeerReport;
}

/** Selects which of the lines printed before the first poll are shown: the last ones, from a given time on. The filter also holds for later lines. */
export interface LogWindow extends LogFilter {
  readonly lines: number;
  readonly sinceMs: number;
  /** The last lines of each log that the filter reads; missing: all. */
  readonly searchedLines?: number;
}

/** The interface by which a follower reaches the peers. */
export interface LogFollowerHost {
  peers(): Promise<readonly PeerReport[]>;
  /** Returns undefined if the peer does not answer, or has no such log any more. */
  bytesAt(peer: PeerReport, path: string): Promise<Buffer | undefined>;
}

/** The output of an application's instances and runs, including those that have ended. */
export class LogFollower {
  readonly #name: string;
  readonly #isWanted: (id: string) => boolean;
  readonly #window: LogWindow;
  #hasPolled = false;
  readonly #host: LogFollowerHost;
  /** How many bytes of each log were shown, for each peer that has answered. */
  readonly #shown = new Map<string, Map<string, number>>();

  /** `part`: a service, a job, or one instance or run of them; undefined: all. */
  constructor(name: string, part: string | undefined, window: LogWindow, host: LogFollowerHost) {
    this.#name = name;
    const begins = [`${part}.`, `${part}@`];
    const ids = window.request === undefined ? [part] : [part, accessLogId];
    this.#isWanted = (id) => part === undefined || ids.includes(id) || begins.some((begin) => id.startsWith(begin));
    this.#window = window;
    this.#host = host;
  }

  /**
   * Prints the new lines since the last poll, sorted by time, each with its time, instance and peer. Returns whether
   * there are logs.
   */
  async poll(say: (line: string) => void): Promise<boolean> {
    const peers = await this.#host.peers();
    const logs = (await Promise.all(peers.map((peer) => this.#logsOf(peer)))).flat();
    const lines = (await Promise.all(logs.map((log) => this.#linesOf(log)))).flat();
    const recent = filteredLines(lines, this.#window).filter(({ time }) => !(Date.parse(time) < this.#window.sinceMs));
    recent.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0));

    const shown = this.#hasPolled ? recent : recent.slice(Math.max(0, recent.length - this.#window.lines));
    this.#hasPolled = true;
    for (const { time, id, peer, text } of shown) say(`${time.slice(0, -1).replace('T', ' ')} ${id} ${peer}  ${text}`);
    return logs.length > 0;
  }

  /** The logs of a peer. `from` is where each one goes on. */
  async #logsOf(peer: PeerReport): Promise<readonly PeerLog[]> {
    if (peer.status !== 'alive' || !peer.http) return [];

    const shown = this.#shown.get(peer.name);
    const { grep, request, lines: shownLines, searchedLines = Number.POSITIVE_INFINITY } = this.#window;
    const searched = (grep ?? request) === undefined ? shownLines : searchedLines;
    const lines = shown === undefined && shownLines > 0 ? searched : 0;
    const listed = await this.#host.bytesAt(peer, `/apps/${this.#name}/logs?lines=${lines}`);
    if (listed === undefined) return [];

    const all = (JSON.parse(String(listed)) as readonly LogReport[]).filter(({ id }) => this.#isWanted(id));
    const logs = all.map((log) => {
      const start = log.atMs < this.#window.sinceMs ? log.bytes : log.from;
      const from = shown === undefined ? start : (shown.get(log.id) ?? 0);
      // A log that has become too long begins anew.
      return { ...log, peer, from: from > log.bytes ? 0 : from };
    });

    this.#shown.set(peer.name, new Map(logs.map(({ id, from }) => [id, from])));
    return logs;
  }

  async #linesOf({ peer, id, from, bytes, atMs }: PeerLog): Promise<readonly LogLine[]> {
    const printed =
      bytes > from ? await this.#host.bytesAt(peer, `/apps/${this.#name}/${id}/log?from=${from}`) : undefined;
    if (printed === undefined) return [];

    this.#shown.get(peer.name)!.set(id, from + printed.length);
    // The second part of a line that was shown before it was complete has no time.
    let time = new Date(atMs).toISOString();
    const lines = String(printed).replace(/\n$/, '').split('\n');

    return lines.map((line) => {
      const [, began, text = line] = /^(\d{4}-\S+Z) (.*)$/s.exec(line) ?? [];
      time = began ?? time;
      return { time, id, peer: peer.name, text };
    });
  }
}
