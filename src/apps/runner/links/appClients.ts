import type { EventEmitter } from 'node:events';
import { type AppUse, type Sleeper, wakeMsMax } from '../../hosting/index.ts';

interface Entry {
  sleeper: Sleeper | undefined;
  open: number;
  usedMs: number;
  /** A client has come since new ones are held, or was there before. */
  isWanted: boolean;
}

/** Counts the clients of applications on this peer, and holds new ones while an application sleeps (SLEEP-1). */
export class AppClients {
  readonly #onChange: () => void;
  readonly #entries = new Map<string, Entry>();

  constructor(onChange: () => void = () => undefined) {
    this.#onChange = onChange;
  }

  follow(sleepers: readonly Sleeper[]): void {
    const byApp = new Map(sleepers.map((sleeper) => [sleeper.app, sleeper]));
    for (const [app, { open }] of this.#entries) if (open === 0 && !byApp.has(app)) this.#entries.delete(app);

    for (const app of new Set([...this.#entries.keys(), ...byApp.keys()])) {
      const sleeper = byApp.get(app);
      const entry = this.#entryOf(app, isHolding(sleeper) ? Number.NEGATIVE_INFINITY : performance.now());

      if (!isHolding(sleeper)) entry.isWanted = false;
      else if (!isHolding(entry.sleeper)) entry.isWanted = !isUnused({ ...entry, sleeper });
      entry.sleeper = sleeper;
    }
  }

  /** Counts a client until it emits `close`. It wakes a sleeping application. */
  add(app: string, client: EventEmitter): void {
    client.once('close', this.begin(app));
  }

  /** The same until the result is called. */
  begin(app: string): () => void {
    const entry = this.#entryOf(app, performance.now());
    entry.open++;

    if (isHolding(entry.sleeper) && !entry.isWanted) {
      entry.isWanted = true;
      this.#onChange();
    }

    return () => {
      entry.open--;
      entry.usedMs = performance.now();
    };
  }

  /** Whether a client must not reach an instance now. */
  isHeld(app: string): boolean {
    return isHolding(this.#entries.get(app)?.sleeper);
  }

  /** Whether a client that began to wait at this time goes on waiting for an application to wake. */
  mustWait(app: string, beganMs: number): boolean {
    return this.#entries.get(app)?.sleeper?.phase !== undefined && performance.now() - beganMs < wakeMsMax;
  }

  get report(): Readonly<Record<string, AppUse>> | undefined {
    const uses = [...this.#entries].flatMap(([app, entry]) => {
      const use = useOf(entry);
      return use === undefined ? [] : [[app, use] as const];
    });

    return uses.length === 0 ? undefined : Object.fromEntries(uses);
  }

  #entryOf(app: string, usedMs: number): Entry {
    let entry = this.#entries.get(app);
    if (entry === undefined) {
      entry = { sleeper: undefined, open: 0, usedMs, isWanted: false };
      this.#entries.set(app, entry);
    }

    return entry;
  }
}

function isHolding(sleeper: Sleeper | undefined): boolean {
  return sleeper?.phase === 'closing' || sleeper?.phase === 'asleep';
}

function isUnused({ sleeper, open, usedMs }: Entry): boolean {
  return open === 0 && performance.now() - usedMs >= (sleeper?.afterMs ?? Number.POSITIVE_INFINITY);
}

function useOf(entry: Entry): AppUse | undefined {
  const phase = entry.sleeper?.phase;
  if (entry.isWanted) return 'wanted';
  if (phase === 'closing') return 'held';

  return phase === undefined && isUnused(entry) ? 'unused' : undefined;
}
