import { existsSync, readFileSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { pino } from 'pino';
import { failpointTopic, type Log } from '../../../foundation/world/index.ts';

const isTerminal = isatty(2);

/** A line of the log for people, such as `12:04:59 warn a network: text`. Control characters in it cannot reach the terminal. */
export function readable(line: string): string {
  const { time, level, peer, topic, msg } = JSON.parse(line) as {
    time: number;
    level: number;
    peer: string;
    topic: string;
    msg: string;
  };
  const text = `${new Date(time).toTimeString().slice(0, 8)} ${pino.levels.labels[level]} ${peer} ${topic}: ${msg}`;
  return `${text.replaceAll(/\p{Cc}/gu, ' ')}\n`;
}

/** Writes to standard error and ignores failures: it may be a file on a full disk, or a pipe without a reader. */
const out = {
  write: (line: string): void => {
    try {
      writeSync(2, isTerminal ? readable(line) : line);
    } catch {
      // The log itself failed, so there is nowhere to report it.
    }
  },
};

/**
 * A log on standard error: JSON lines with the name of the peer, or text in a terminal. SELFMAN_LOG sets the minimum level, by default
 * `warn`.
 *
 * For tests, SELFMAN_DIE_AT names a file with the beginning of the name of a failpoint. When the peer reaches that
 * failpoint, the process dies at once, as by `kill -9`.
 */
export function makeLog(peer: string): Log {
  const wanted = process.env['SELFMAN_LOG'] ?? 'warn';
  const levels = [...Object.keys(pino.levels.values), 'silent'];
  const logger = pino({ level: levels.includes(wanted) ? wanted : 'warn', base: { peer } }, out);
  if (!levels.includes(wanted))
    logger.warn({ topic: 'log' }, `invalid SELFMAN_LOG: ${wanted}. Use ${levels.join(', ')}`);

  const marks = process.env['SELFMAN_DIE_AT'];
  return {
    note: (level, topic, text) => {
      if (marks !== undefined && topic === failpointTopic) dieAt(marks, text());
      if (logger.isLevelEnabled(level)) logger[level]({ topic }, text());
    },
  };
}

/**
 * Kills the process if the file names this failpoint. The file is read each time, because tests change it while peers
 * run.
 */
function dieAt(path: string, failpoint: string): void {
  const mark = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
  if (mark !== '' && failpoint.startsWith(mark)) process.kill(process.pid, 'SIGKILL');
}
