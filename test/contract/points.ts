/** The contract of the models of volumes and holds. They and real peers both pass these cases. */
import { expect } from 'vitest';

/** Three peers with an application that has a volume, a database and a store. */
export interface HostedPoints<Write> {
  /** Writes a file, a row and a counter. */
  write(): Promise<Write>;
  /** Returns for each of the three whether it is there. */
  has(write: Write): Promise<readonly boolean[]>;
  /** Returns the number of the new point. */
  takePoint(): Promise<number>;
  /** Returns the number of the point that undoes the restore; undefined if it has failed. */
  restore(point: number): Promise<number | undefined>;
  /** Crashes the machine with the primary of the volume, and starts it again after `meanwhile`. */
  withoutPrimary(meanwhile: () => Promise<void>): Promise<void>;
}

type Case = <Write>(system: HostedPoints<Write>) => Promise<void>;

const all = [true, true, true];
const none = [false, false, false];

/** Returns a point, with one write before and one after it. */
async function markPoint<Write>(system: HostedPoints<Write>) {
  const before = await system.write();
  const point = await system.takePoint();
  const after = await system.write();

  return { point, presence: async () => [await system.has(before), await system.has(after)] };
}

export const pointContract: Readonly<Record<string, Case>> = {
  async 'a restore to a point that does not exist changes nothing'(system) {
    const { point, presence } = await markPoint(system);

    expect(await system.restore(point + 100)).toBeUndefined();
    expect(await presence()).toEqual([all, all]);
  },

  async 'a point and the undo of its restore outlast the primary of the volume, and its return'(system) {
    const { point, presence } = await markPoint(system);
    let undo: number | undefined;

    await system.withoutPrimary(async () => {
      undo = await system.restore(point);
      expect(await presence()).toEqual([all, none]);
    });

    expect(await system.restore(undo!)).toBeGreaterThan(undo!);
    expect(await presence()).toEqual([all, all]);
  },
};
