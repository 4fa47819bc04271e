import type { Client } from './client.ts';
import type { CommandContext } from './commandContext.ts';
import type { Plan } from './plan.ts';
import type { Request } from './protocol/request.ts';

/** A command of Redis: its description for COMMAND, and how it is executed. */
export interface CommandEntry {
  /** In lower case. */
  readonly name: string;
  /** Number of words, including the name. Negative: minimum number of words. */
  readonly arity: number;
  readonly flags: readonly string[];
  /** First key, last key (-1: the last word), distance between keys. 0, 0, 0 if the position of keys is not fixed. */
  readonly keys: readonly [number, number, number];
  readonly group: string;
  readonly since: string;
  readonly summary: string;
  /**
   * Order among the commands of a connection. `free`: in the order of the connection. `alone`: waits for all earlier
   * commands and blocks all later ones. `through`: acts at once, even inside MULTI. `throughAlone`: both of these.
   */
  readonly order: 'free' | 'alone' | 'through' | 'throughAlone';
  readonly plan: (request: Request, client: Client, commandContext: CommandContext) => Plan;
}

type KeySpec = CommandEntry['keys'];

export const noKeys: KeySpec = [0, 0, 0];
export const oneKey: KeySpec = [1, 1, 1];
export const twoKeys: KeySpec = [1, 2, 1];
export const allKeys: KeySpec = [1, -1, 1];

/** Returns a function that makes the entries of a group. Flags are separated by spaces, as in the tables of Redis. */
export function entriesOf(group: string, usualKeys = oneKey, order: CommandEntry['order'] = 'free') {
  return (
    name: string,
    arity: number,
    flags: string,
    since: string,
    summary: string,
    plan: CommandEntry['plan'],
    keys = usualKeys,
  ): CommandEntry => ({ group, order, name, arity, flags: flags.match(/\S+/g) ?? [], keys, since, summary, plan });
}

/** Whether a number of words, including the name, fits an arity. */
export function isFitting(arity: number, count: number): boolean {
  return arity > 0 ? count === arity : count >= -arity;
}
