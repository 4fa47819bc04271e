import { stripVTControlCharacters } from 'node:util';
import { attempt } from '../../../foundation/base/index.ts';
import type { LogReport } from '../../../management/httpApi/index.ts';
import { instanceLinesMax, lineLengthMax, outputLinesMax } from './limits.ts';
import { type PeerReader, readersOfPeers, type UpdateHost } from './updateParts.ts';

/** Returns the last lines of some instances and runs, in the order of `ids`. Each begins with its id. */
export async function outputOf(host: UpdateHost, app: string, ids: readonly string[]): Promise<readonly string[]> {
  const logs = (await Promise.all((await readersOfPeers(host)).map((read) => logsOn(read, app, ids)))).flat();
  const lines = ids.flatMap((id) => logs.filter((log) => log.id === id).flatMap(linesOf));

  return lines.slice(0, outputLinesMax);
}

interface Log {
  readonly id: string;
  readonly text: string;
}

async function logsOn(read: PeerReader, app: string, ids: readonly string[]): Promise<readonly Log[]> {
  const listed = (await read(`/apps/${app}/logs?lines=${instanceLinesMax}`)) ?? '[]';
  const reports = (attempt(() => JSON.parse(listed) as LogReport[]) ?? []).filter(({ id }) => ids.includes(id));

  return Promise.all(
    reports.map(async ({ id, from }) => ({
      id,
      text: (await read(`/apps/${app}/${encodeURIComponent(id)}/log?from=${from}`)) ?? '',
    })),
  );
}

function linesOf({ id, text }: Log): readonly string[] {
  const lines = stripVTControlCharacters(text).split('\n').filter(Boolean).slice(0, instanceLinesMax);

  return lines.map((line) => `${id} | ${line.replace(/[\p{Cc}\p{Cf}]/gu, ' ').slice(0, lineLengthMax)}`);
}
