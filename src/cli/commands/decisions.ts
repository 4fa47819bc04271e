import type { DecisionReport } from '../../management/httpApi/index.ts';
import { candidates, fetchJson, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';

interface DecisionFlags extends PeerFlags {
  readonly loop?: string;
  readonly limit?: number;
  readonly watch?: boolean;
  readonly json?: boolean;
}

/** Shows what the loops did and why, the oldest first, and with `watch` goes on with what they do from now on. */
export async function decisions(flags: DecisionFlags): Promise<void> {
  const { loop, limit, watch, json = false } = flags;
  const query = new URLSearchParams({ ...(loop && { loop }), ...(limit && { limit: String(limit) }) });
  const found = await fetchJson<readonly DecisionReport[]>(`/decisions?${query}`, flags);
  if (found.length === 0 && !json) console.log('The loops have not decided anything yet.');
  for (const one of [...found].reverse()) console.log(lineOf(one, json));
  if (watch) await follow(flags, json);
}

/** Why a cell or a peer is as it is: the last decisions about it. */
export async function why(subject: string, flags: DecisionFlags): Promise<void> {
  const query = new URLSearchParams({ subject, limit: String(flags.limit ?? 10) });
  const found = await fetchJson<readonly DecisionReport[]>(`/decisions?${query}`, flags);
  if (flags.json) return console.log(JSON.stringify(found, undefined, 2));
  if (found.length === 0 && subject === 'maintenance') return console.log('No machine has completed a turn yet.');
  if (found.length === 0)
    return console.log(`No loop has changed ${subject}. selfman status shows the names of cells and peers.`);
  for (const one of [...found].reverse()) console.log(lineOf(one, false));
}

/** One decision in a line: when, which loop, who decided, and the sentences. */
function lineOf(decision: DecisionReport, json: boolean): string {
  if (json) return JSON.stringify(decision);
  const at = new Date(decision.atMs).toISOString().slice(0, 19).replace('T', ' ');
  return `${at}  ${decision.loop.padEnd(10)}  ${decision.by}  ${decision.text}`;
}

async function follow(flags: DecisionFlags, json: boolean): Promise<void> {
  const urls = candidates(flags.http, flags.data);
  for (const url of urls) {
    const response = await fetchPeer(`${url}/decisions?watch`).catch(() => undefined);
    if (response?.ok !== true) continue;

    let rest = '';
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop()!;
      for (const line of lines) if (line.startsWith('data: ')) console.log(lineOf(JSON.parse(line.slice(6)), json));
    }

    throw new Exit(3, `The peer at ${url} has ended the stream. Run the command again.`);
  }
  throw new Exit(3, unreachable(urls, flags.data));
}
