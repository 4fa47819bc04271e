import type { DegreeReport } from '../../management/httpApi/index.ts';
import { degreesAllowed } from '../../store/cell/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table } from '../core/format.ts';
import { request } from './cellAdmin.ts';

interface ReplicaFlags extends PeerFlags {
  readonly default?: boolean;
  readonly json?: boolean;
}

interface Listing {
  readonly usual: number;
  readonly prefixes: readonly DegreeReport[];
}

/** Shows or changes the number of replicas for keys with a prefix. Repeating a change is safe. */
export async function replicas(
  prefix: string | undefined,
  number: number | undefined,
  flags: ReplicaFlags,
): Promise<void> {
  if (flags.default && (prefix === undefined || number !== undefined)) {
    throw new Exit(
      2,
      'The option --default removes a setting. Use it with a prefix and without a number: selfman replicas PREFIX --default',
    );
  }

  const wanted = flags.default ? 0 : number;
  if (prefix === undefined || wanted === undefined) return list(prefix, flags);
  if (!flags.default && !degreesAllowed.includes(wanted)) {
    const numbers = `${degreesAllowed.slice(0, -1).join(', ')} or ${degreesAllowed.at(-1)}`;
    throw new Exit(2, `Invalid number of replicas: ${wanted}. Use ${numbers}, or --default to remove the setting.`);
  }

  await request('/replicas', { prefix, n: String(wanted) }, flags);
}

async function list(prefix: string | undefined, flags: ReplicaFlags): Promise<void> {
  const query = prefix === undefined ? '' : `?${new URLSearchParams({ prefix })}`;
  const { usual, prefixes } = await fetchJson<Listing>(`/replicas${query}`, flags);
  if (flags.json) return printJson({ usual, prefixes });
  const rows = prefixes.map((one) => [quoted(one.prefix), String(one.replicas), one.cells.join(' ')]);
  if (rows.length > 0) console.log(table(['PREFIX', 'COPIES', 'CELLS'], rows));
  console.log(`${rows.length > 0 ? 'All other keys' : 'All keys'} have ${usual} replicas.`);
}

/** Prefixes with special characters already have quotes. */
function quoted(prefix: string): string {
  return /^".*"$/.test(prefix) ? prefix : `"${prefix}"`;
}
