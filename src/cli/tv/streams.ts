import type { StreamReport } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { printJson, table } from '../core/format.ts';

interface ListFlags extends PeerFlags {
  readonly json?: boolean;
  readonly sites?: boolean;
}

export async function listStreams({ json, ...flags }: ListFlags): Promise<void> {
  const found = await fetchJson<readonly StreamReport[]>('/tv', flags);
  if (json) return printJson(found);
  if (found.length === 0) return console.log('There are no streams. Try: selfman tv publish --test');

  const rows = found.map(({ name, state, viewers, sites, originCopies }) =>
    [name, state, viewers, sites, originCopies?.toFixed(1)].map((value) => String(value ?? '-')),
  );
  console.log(table(['NAME', 'STATE', 'VIEWERS', 'SITES', 'ORIGIN COPIES'], rows));

  const siteRows = found.flatMap((stream) => siteRowsOf(stream, flags.sites === true));
  if (siteRows.length > 0)
    console.log(`\n${table(['STREAM', 'SITE', 'VIEWERS', 'RINGS', 'COPIES', 'STALLED'], siteRows)}`);

  for (const { name, problem, isFull, recording, notes = [] } of found) {
    for (const note of notes) console.log(`${name}: ${note}`);
    if (recording?.peers.length) console.log(`${name}: recorded on ${recording.peers.join(', ')}.`);
    if (recording?.problem) console.log(`${name}: the recording has stopped: ${recording.problem}.`);
    if (problem !== '') console.log(`${name}: ${problem}.`);
    if (isFull) console.log(`${name}: new viewers are refused. selfman why ${name} shows the reason.`);
  }
}

/** An older peer reports no sites. */
function siteRowsOf({ name: stream, bySite = [] }: StreamReport, isRequested: boolean): string[][] {
  if (!isRequested && bySite.every(({ name }) => name.startsWith('#'))) return [];
  return bySite.map(({ name, viewers, rings, copies, stalledSeconds }) =>
    [stream, name, viewers, rings, copies.toFixed(1), `${stalledSeconds.toFixed(1)} s`].map(String),
  );
}

export async function changeStream(action: 'stop' | 'start' | 'remove', name: string, flags: PeerFlags): Promise<void> {
  const path = `/tv/${encodeURIComponent(name)}`;
  const key = deployKeyIn(flags.data);
  if (action === 'remove') await fetchText(path, flags, 'DELETE', undefined, key);
  else await fetchText(`${path}/${action}`, flags, 'POST', undefined, key);
  console.log(`${{ stop: 'Stopped', start: 'Started', remove: 'Removed' }[action]} ${name}.`);
}
