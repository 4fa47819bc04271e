/** The contract of the hosting world. Its models and real peers both pass these cases, in this order. */
import { setTimeout as pause } from 'node:timers/promises';
import { expect } from 'vitest';

/** Three peers with an application whose database has a backup, and the schema 1. */
export interface HostedSystem {
  /** Commits a row, and returns its id. */
  write(): Promise<number>;
  has(id: number): Promise<boolean>;
  /** The migrations that were applied, in their order. */
  schemas(): Promise<readonly number[]>;
  /** Both return whether the command has succeeded. */
  deploy(release: { readonly schema: number; readonly isFaulty: boolean }): Promise<boolean>;
  restore(atMs: number): Promise<boolean>;
  /** The time that the last restore has named for its undo. */
  undoMs(): Promise<number>;
  /** Deploys a copy with `--data-from`, and returns whether its database has each row. */
  deployCopy(rows: readonly number[]): Promise<readonly boolean[]>;
  /** Begins a restore without following it, and returns the peer that carries it out. */
  beginRestore(atMs: number): Promise<string>;
  untilRestored(): Promise<void>;
  /** Waits until the database has a standby and a backup of its lineage, and returns the peer with its primary. */
  untilWhole(): Promise<string>;
  /** Crashes a machine, and starts it again after `meanwhile`. */
  whileDown(peer: string, meanwhile: () => Promise<void>): Promise<void>;
}

/** Returns a time, with one row before and one after it. */
async function markTime(system: HostedSystem): Promise<{ atMs: number; rows: readonly number[] }> {
  await system.untilWhole();
  const before = await system.write();

  await pause(1_000);
  const atMs = Date.now();
  await pause(1_000);

  return { atMs, rows: [before, await system.write()] };
}

function presenceOf(rows: readonly number[], system: HostedSystem): Promise<readonly boolean[]> {
  return Promise.all(rows.map((id) => system.has(id)));
}

export const hostingContract: Readonly<Record<string, (system: HostedSystem) => Promise<void>>> = {
  async 'a migration is applied once, and stays if its release does not start'(system) {
    expect(await system.deploy({ schema: 1, isFaulty: false })).toBe(true);
    expect(await system.deploy({ schema: 2, isFaulty: true })).toBe(false);
    expect(await system.schemas()).toEqual([1, 2]);
  },

  async 'a restore to a time before the first backup changes nothing'(system) {
    const { atMs, rows } = await markTime(system);

    expect(await system.restore(atMs - 3_600_000)).toBe(false);
    expect(await presenceOf(rows, system)).toEqual([true, true]);
  },

  async 'a restore keeps the commits up to its time, and drops later ones'(system) {
    const { atMs, rows } = await markTime(system);

    expect(await system.restore(atMs)).toBe(true);
    expect(await presenceOf(rows, system)).toEqual([true, false]);
  },

  async 'the undo of a restore brings back the last commit before it'(system) {
    const { atMs, rows } = await markTime(system);
    expect(await system.restore(atMs)).toBe(true);
    await system.untilWhole();

    expect(await system.restore(await system.undoMs())).toBe(true);
    expect(await presenceOf(rows, system)).toEqual([true, true]);
  },

  async 'a copy gets the saved commits, and its source keeps them'(system) {
    const { atMs, rows } = await markTime(system);

    // After this restore the base backup has the first row.
    expect(await system.restore(atMs)).toBe(true);
    await system.untilWhole();

    expect(await system.deployCopy(rows)).toEqual([true, false]);
    expect(await presenceOf(rows, system)).toEqual([true, false]);
  },

  async 'a restore continues after a crash of its machine'(system) {
    const { atMs, rows } = await markTime(system);

    await system.whileDown(await system.beginRestore(atMs), () => pause(1_000));
    await system.untilRestored();
    expect(await presenceOf(rows, system)).toEqual([true, false]);
  },

  async 'the database keeps its commits, and accepts more, without the machine of its primary'(system) {
    const primary = await system.untilWhole();
    const before = await system.write();

    await system.whileDown(primary, async () => {
      const rows = [before, await system.write()];
      expect(await presenceOf(rows, system)).toEqual([true, true]);
    });
  },
};

/** Peers with an application whose Redis store has backups. */
export interface HostedStore {
  /** Adds a key, and returns its number. */
  write(): Promise<number>;
  has(write: number): Promise<boolean>;
  /** Sends a write that reaches the store only after `meanwhile`, and returns its number. */
  writeLate(meanwhile: () => Promise<unknown>): Promise<number>;
  /** Returns the time that the restore names for its undo; undefined if it has failed. */
  restore(atMs: number): Promise<number | undefined>;
}

/** Returns a time, with one write before and one after it. */
async function markWrites(store: HostedStore): Promise<{ atMs: number; presence(): Promise<readonly boolean[]> }> {
  const before = await store.write();

  await pause(100);
  const atMs = Date.now();
  await pause(100);

  const after = await store.write();
  return { atMs, presence: async () => [await store.has(before), await store.has(after)] };
}

export const storeContract: Readonly<Record<string, (store: HostedStore) => Promise<void>>> = {
  async 'a restore of the store to a time in the future changes nothing'(store) {
    const { atMs, presence } = await markWrites(store);

    expect(await store.restore(atMs + 3_600_000)).toBeUndefined();
    expect(await presence()).toEqual([true, true]);
  },

  async 'a restore of the store drops later writes, and its undo brings them back'(store) {
    const { atMs, presence } = await markWrites(store);

    const undoMs = await store.restore(atMs);
    expect(await presence()).toEqual([true, false]);

    expect(await store.restore(undoMs!)).toBeGreaterThan(undoMs!);
    expect(await presence()).toEqual([true, true]);
  },

  async 'a write from before a restore of the store is refused after it, and a new one is accepted'(store) {
    const { atMs } = await markWrites(store);

    const late = await store.writeLate(async () => expect(await store.restore(atMs)).toBeDefined());
    const later = await store.write();
    expect([await store.has(late), await store.has(later)]).toEqual([false, true]);
  },
};
