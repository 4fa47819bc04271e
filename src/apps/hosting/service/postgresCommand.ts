/** The conventions of the official image of PostgreSQL. */
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Mount } from './container.ts';

/** By names in lower case. */
export type ServerSettings = Readonly<Record<string, string>>;

const initFolder = '/docker-entrypoint-initdb.d';

/** The start of the assignment for which an option stands. */
const assignmentStarts = new Map([
  ['--', ''],
  ['-c', ''],
  ['-B', 'shared_buffers='],
  ['-h', 'listen_addresses='],
  ['-N', 'max_connections='],
  ['-p', 'port='],
  ['-S', 'work_mem='],
]);

/** A managed server would ignore these, and the application would miss them. */
const unmanageablePattern =
  /^((hba_file|ident_file|data_directory|primary_conninfo)=|wal_level=logical$|port=(?!5432$)|(ssl|archive_mode)=(?!(off|false|no|0)$))/i;

/** Whether only the creation of a database reads a mount. */
export function isInitMount({ target }: Mount): boolean {
  return `${target}/`.startsWith(`${initFolder}/`);
}

/** Reads a command such as `postgres -c work_mem=8MB`. Fails with the reason why its server cannot be managed. */
export function settingsInCommand(command: readonly string[]): Result<ServerSettings, string> {
  const words = command.slice(command[0] === 'postgres' ? 1 : 0);
  const settings = new Map<string, string>();

  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const start = assignmentStarts.get(word.slice(0, 2));
    if (start === undefined) return failure('it has a command of its own');

    const assignment = start + (word.slice(2) || words.shift() || '');
    const [, given, value] = /^ *([a-z][\w.-]*)=(.*)$/i.exec(assignment) ?? [];
    if (given === undefined || value === undefined) return failure('its command has an option that is no setting');

    const name = given.toLowerCase().replaceAll('-', '_');
    if (unmanageablePattern.test(`${name}=${value}`)) return failure(`its command sets ${name}`);
    settings.set(name, value);
  }

  return success(Object.fromEntries(settings));
}
