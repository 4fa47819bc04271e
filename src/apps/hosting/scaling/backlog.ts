import { bytesOfText, keyOfBytes, textOfBytes } from '../../../foundation/base/index.ts';
import { RecentPeak } from '../../../foundation/control/index.ts';
import type { Answer, Command, SimpleAnswer, SimpleCommand } from '../../../store/command/index.ts';
import { storePrefixOf } from '../../../store/records/index.ts';
import { type App, releaseOf } from '../app.ts';
import { backlogCalmMs, backlogEveryMs, backlogValidMs } from '../limits.ts';
import { type Count, kindOf, scalingOf } from '../service/index.ts';

const collections = ['list', 'sortedSet', 'set'] as const;
/** Longer strings are no numbers that a count could be. */
const numberBytesMax = 32;

/** The reads that measure the backlogs of an application's live release, by `APP SERVICE`. */
function backlogReads(app: App): readonly (readonly [name: string, command: Command])[] {
  const services = app.isStopped ? [] : (releaseOf(app, app.live)?.services ?? []);
  return services.flatMap((service) => {
    const { name, uses } = service;
    const scaling = scalingOf(service);
    const store = uses.find((used) => services.some((one) => one.name === used && kindOf(one) === 'redis'));
    if (scaling.kind !== 'backlog' || store === undefined) return [];

    const prefix = storePrefixOf(`${app.name}.${store}`);
    const commands = scaling.keys.flatMap((key) => readsOf(prefix + keyOfBytes(bytesOfText(key))));
    return [[`${app.name} ${name}`, { kind: 'transaction', checks: [], ranges: [], commands }] as const];
  });
}

/** The type of the key is not known, so it is read as each. The other reads fail. */
function readsOf(key: string): readonly SimpleCommand[] {
  const sizes = collections.map((of) => ({ kind: 'collectionRead', key, of, at: { kind: 'size' } }) as const);
  return [{ kind: 'part', key, first: 0, last: numberBytesMax }, ...sizes];
}

/** The sum in the answer to such a read. Undefined if it failed, or if a key holds something that is no count. */
function backlogIn(answer: Answer | undefined): number | undefined {
  if (answer?.kind !== 'executed') return undefined;
  let sum = 0;
  for (let at = 0; at < answer.answers.length; at += collections.length + 1)
    sum += countIn(answer.answers.slice(at, at + collections.length + 1).find(({ kind }) => kind !== 'error'));
  return Number.isFinite(sum) ? sum : undefined;
}

function countIn(answer: SimpleAnswer | undefined): number {
  if (answer?.kind === 'integer') return Number(answer.value);
  return answer?.kind === 'value' ? Math.max(0, Number(textOfBytes(answer.value))) : Number.NaN;
}

/** A number of instances, and the backlog that it is for. */
export interface BacklogChoice {
  readonly instances: number;
  readonly backlog: number;
}

/** Chooses the number of instances for a backlog: more at once, fewer when a minute has needed no more. */
export class BacklogScaler {
  readonly #needed = new RecentPeak(backlogCalmMs);

  /** `running` counts as needed at first, because a new manager does not know the last minute. */
  constructor(nowMs: number, running: number) {
    this.#needed.add(nowMs, running);
  }

  choose(nowMs: number, backlog: number, perInstance: number, { min, max }: Count): number {
    return Math.min(max, Math.max(min, this.#needed.add(nowMs, Math.ceil(backlog / perInstance))));
  }
}

/** The latest backlogs of all services that scale by one. A failed or old measurement is unknown. */
export class Backlogs {
  readonly #read: (command: Command, done: (answer: Answer | undefined) => void) => void;
  readonly #measured = new Map<string, { readonly atMs: number; readonly backlog: number }>();
  #readMs = Number.NEGATIVE_INFINITY;

  constructor(read: (command: Command, done: (answer: Answer | undefined) => void) => void) {
    this.#read = read;
  }

  /** Starts the reads that are due. Returns the known backlogs by `APP SERVICE`. */
  measure(apps: readonly App[], nowMs: number): ReadonlyMap<string, number> {
    for (const [name, { atMs }] of this.#measured) if (nowMs - atMs > backlogValidMs) this.#measured.delete(name);
    if (nowMs - this.#readMs >= backlogEveryMs) {
      this.#readMs = nowMs;
      for (const [name, command] of apps.flatMap(backlogReads))
        this.#read(command, (answer) => {
          const backlog = backlogIn(answer);
          if (backlog === undefined) this.#measured.delete(name);
          else this.#measured.set(name, { atMs: nowMs, backlog });
        });
    }
    return new Map([...this.#measured].map(([name, { backlog }]) => [name, backlog]));
  }
}
