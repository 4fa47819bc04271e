import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { AppLoopReport, LoopsReport } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { candidates, fetchFirst, fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { SystemClient } from '../connection/systemClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table } from '../core/format.ts';
import { responseMsMax } from '../core/limits.ts';

/** Lists the loops of a peer: what each aims for, and whether it may act. */
export async function loops(flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const { loops: all, held } = await fetchJson<LoopsReport>('/loops', flags);
  // Older peers do not have the route, and a user that is limited to some keys may not use it.
  const response = await fetchFirst(candidates(flags.http, flags.data), '/app-loops');
  const appLoops = response?.ok ? ((await response.json()) as readonly AppLoopReport[]) : [];
  if (response?.status === 503) console.error((await response.text()).trim());
  if (flags.json) return printJson({ loops: all, held, appLoops });

  const rows = all.map(({ name, axis, goal, restraint, actions }) => [
    name,
    axis,
    restraint === '' ? 'acts' : restraint,
    String(actions),
    goal,
  ]);
  console.log(table(['LOOP', 'KIND', 'STATE', 'ACTIONS', 'GOAL'], rows));
  if (held.length > 0) console.log(`\nHeld on all peers: ${held.join(', ')}. selfman resume lets them go on.`);
  if (appLoops.length > 0)
    console.log(`\n${table(['APPLICATION LOOP', 'HOLDER', 'OUTPUT', 'DECISIONS', 'STATE'], appLoops.map(rowOf))}`);
}

function rowOf({ name, holder, output, decisions, restraint, leftMs, problem }: AppLoopReport): string[] {
  const detail = restraint === 'failing' ? `: ${problem}` : leftMs > 0 ? ` for ${Math.ceil(leftMs / 1_000)} s` : '';
  const state = restraint || (holder === '' ? 'not running' : 'acts');
  return [name, holder || 'none', String(output), String(decisions), state + detail];
}

/** Stops a loop of all peers, or all loops, until `resume`. Repairs go on. */
export async function hold(loop: string | undefined, isHeld: boolean, flags: PeerFlags): Promise<void> {
  const query = loop === undefined ? '' : `?${new URLSearchParams({ loop })}`;
  const response = await fetchText(`/${isHeld ? 'hold' : 'resume'}${query}`, flags, 'POST');
  process.stdout.write(await response.text());
}

/** Ends the quarantine of a peer. */
export async function readmit(peer: string, flags: PeerFlags): Promise<void> {
  const response = await fetchText(
    `/readmit?${new URLSearchParams({ peer })}`,
    flags,
    'POST',
    undefined,
    deployKeyIn(flags.data),
  );
  process.stdout.write(await response.text());
}

const actions = ['split', 'merge', 'move', 'lead'];

/** Why the loops do not split, merge, move or hand over a cell. Each member decides on its own copy, the leader on the rest. */
export async function whyNot(words: readonly string[], flags: PeerFlags): Promise<void> {
  const [action = '', cell, peer = ''] = words;
  if (!actions.includes(action) || cell === undefined)
    throw new Exit(2, `Use selfman why not ${actions.join('|')} CELL [PEER]. selfman status shows the cells.`);

  const client = new SystemClient(flags);
  const { self, cells, peers } = await client.status();
  const found = cells.find((one) => one.cell === cell);
  if (found === undefined) throw new Exit(1, `There is no cell ${cell}. selfman status shows the cells.`);

  const deciders = action === 'move' ? found.members : [found.leader];
  const reachable = peers.filter(({ name, status, http }) => deciders.includes(name) && status === 'alive' && http);
  const targets = reachable.length === 0 ? peers.filter(({ id }) => id === self.id) : reachable;
  const query = new URLSearchParams({ do: action, cell, peer });

  for (const target of targets) {
    const signal = AbortSignal.timeout(responseMsMax);
    const response = await client.fetch(target, `/why-not?${query}`, { signal }).catch(() => undefined);
    if (response === undefined) throw new Exit(3, `Peer ${target.name} does not answer. See selfman network.`);
    if (!response.ok) throw new Exit(response.status === 503 ? 3 : 1, await refusalIn(response));

    const { lines } = (await response.json()) as { readonly lines: readonly string[] };
    for (const line of lines) console.log(line);
  }
}
