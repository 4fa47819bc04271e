import type { Duplex } from 'node:stream';
import { loginMsMax, sessionStateBytesMax } from '../limits.ts';
import { MessageScanner } from './messageScanner.ts';
import { cellsOf, int32, message } from './wireMessages.ts';

/** The replies of a server up to its next `ReadyForQuery`. */
export interface Replies {
  readonly rows: readonly (readonly Buffer[])[];
  /** The body of `BackendKeyData`, after a login. */
  readonly key: Buffer | undefined;
}

/** Settings with a dot in their name, on which row security often rests, are not shown by `pg_settings`. */
const hiddenSettingPattern =
  /\bset\s+(?:session\s+)?"?\w+"?\s*\.|set_config\s*\((?!\s*'\w+')(?![^()]{0,200},\s*true\s*\))/i;

/** One row for each setting, each prepared statement, each function that may make a setting, and each obstacle to a move. */
const stateQuery = `select 'setting', format('select pg_catalog.set_config(%L, %L, false)', name, setting), '', ''
  from pg_catalog.pg_settings where source = 'session' and name not like 'transaction\\_%'
union all select 'statement', name, statement, array_to_string(parameter_types::oid[], ' ')
  from pg_catalog.pg_prepared_statements
union all select 'function', prosrc, '', '' from pg_catalog.pg_proc
  where oid >= 16384 and prosrc ~* 'set_config|set[[:space:]]+(session[[:space:]]+)?[^[:space:]]+[.]'
union all select 'obstacle', '', '', '' where pg_catalog.pg_my_temp_schema() <> 0 or current_user <> session_user
  or session_user <> (select pg_catalog.pg_get_userbyid(usesysid) from pg_catalog.pg_stat_get_activity(pg_catalog.pg_backend_pid()))
  or exists (select from pg_catalog.pg_locks where locktype = 'advisory' and pid = pg_catalog.pg_backend_pid())
  or exists (select from pg_catalog.pg_cursors) or exists (select from pg_catalog.pg_listening_channels())
  or exists (select from pg_catalog.pg_prepared_statements where from_sql)`;

/** Whether the text of a statement may leave a setting that a move would lose. */
export function hasHiddenSetting(text: string): boolean {
  return hiddenSettingPattern.test(text);
}

/** Returns the requests that give another session the state of this idle one; undefined if that is impossible. */
export async function saveSession(server: Duplex): Promise<readonly Buffer[] | undefined> {
  const { rows } = (await exchange(server, message('Q', stateQuery))) ?? {};
  const isObstacle = ([kind, text]: readonly Buffer[]): boolean =>
    String(kind) === 'obstacle' || (String(kind) === 'function' && hasHiddenSetting(String(text)));
  if (rows === undefined || rows.some(isObstacle)) return undefined;

  const zero = Buffer.alloc(1);
  const settings = rows.flatMap(([kind, text]) => (String(kind) === 'setting' ? [text!, Buffer.from(';')] : []));
  const statements = rows.flatMap(([kind, name, text, types]) => {
    if (String(kind) !== 'statement') return [];
    const oids = String(types).split(' ').filter(Boolean).map(Number);
    return [message('P', name!, zero, text!, zero, int32(oids.length).subarray(2), ...oids.map(int32))];
  });

  return [message('Q', ...settings, zero), Buffer.concat([...statements, message('S')])];
}

/** Sends a request of the gate itself, and leaves the server paused. Resolves with undefined after any error. */
export function exchange(server: Duplex, request: Buffer): Promise<Replies | undefined> {
  return new Promise((resolve) => {
    const scanner = new MessageScanner(() => sessionStateBytesMax);
    const rows: (readonly Buffer[])[] = [];
    const seen = { bytes: 0, key: undefined as Buffer | undefined };
    const end = (replies?: Replies): void => {
      clearTimeout(timeout);
      server.pause().off('data', onData).off('close', fail);
      resolve(replies);
    };

    const fail = (): void => end();
    const onData = (chunk: Buffer): void => {
      seen.bytes += chunk.length;
      if (seen.bytes > sessionStateBytesMax) return fail();
      scanner.scan(chunk, (type, body) => {
        if (type === 'D') rows.push(cellsOf(body));
        else if (type === 'K') seen.key = body;
        else if (type === 'E') fail();
        else if (type === 'Z') end({ rows, key: seen.key });
      });
    };

    const timeout = setTimeout(fail, loginMsMax);
    server.on('data', onData).once('close', fail).resume().write(request);
  });
}
