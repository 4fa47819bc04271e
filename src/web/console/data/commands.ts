import type { CommandReply } from '../../../management/httpApi/index.ts';
import { request } from '../parts/requests.ts';

/** The words of a Redis command, as bytes. */
export type Command = readonly string[];

/** Runs commands in one database. Rejects if one of them fails. */
export type RunCommands = (...commands: readonly Command[]) => Promise<readonly CommandReply[]>;

/** Runs commands in a database and returns their replies. Rejects if one of them fails. */
export async function runCommands(database: string, ...commands: readonly Command[]): Promise<readonly CommandReply[]> {
  const all = database === '0' ? commands : [['SELECT', database], ...commands];
  const response = await request('commands', { method: 'POST', body: JSON.stringify(all) });
  const replies = (await response.json()) as readonly CommandReply[];
  for (const reply of replies)
    if (typeof reply === 'object' && reply !== null && 'error' in reply) throw new Error(reply.error);
  return replies.slice(all.length - commands.length);
}

export function inDatabase(database: string): RunCommands {
  return (...commands) => runCommands(database, ...commands);
}
