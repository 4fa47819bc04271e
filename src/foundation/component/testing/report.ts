import type { Fault } from '../index.ts';
import { formatEvent } from './formatEvent.ts';
import type { Seen } from './storyParts.ts';

/** The component did not behave as its story says. The message lists the events so far and the expected ones. */
export class StoryError extends Error {
  override readonly name = 'StoryError';
}

/** The events of a story so far, one line each. */
export class Account {
  readonly #component: string;
  readonly #lines: string[] = [];

  constructor(component: string) {
    this.#component = component;
  }

  add(seen: Seen, note = ''): void {
    this.#lines.push(`${lineOf(seen)}${note}`);
  }

  /** Creates the error: the reason, the events so far, and the possible continuations. */
  failure(reason: string, wanted: readonly string[]): StoryError {
    const lines = this.#lines.length === 0 ? ['  nothing'] : this.#lines.map((line) => `  ${line}`);
    const ways = [...new Set(wanted)].map((words) => `  ${words}`);
    const expected = ways.length === 0 ? [] : ['', ways.length === 1 ? 'Expected:' : 'Expected one of:', ...ways];
    return new StoryError([`${this.#component}: ${reason}`, '', 'So far:', ...lines, ...expected].join('\n'));
  }
}

export function nameOf(seen: Seen): string {
  return seen.direction === 'fault' ? faultWords(seen.payload as Fault) : `${seen.name}${payloadOf(seen)}`;
}

function lineOf(seen: Seen): string {
  return `${String(seen.atMs).padStart(6)} ms  ${seen.direction.padEnd(5)} ${nameOf(seen)}`;
}

function payloadOf({ payload }: Seen): string {
  return payload === undefined ? '' : ` ${formatEvent(payload)}`;
}

function faultWords({ event, error }: Fault): string {
  return `at ${event}: ${error instanceof Error ? error.message : formatEvent(error)}`;
}
