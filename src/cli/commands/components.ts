import type { InventoryEntry } from '../../component/index.ts';
import type { NodeReport, NodesReport } from '../../httpApi/index.ts';
import { table } from '../format.ts';
import { fetchText, type PeerFlags } from '../httpClient.ts';

export interface ComponentsFlags extends PeerFlags {
  readonly json?: boolean;
}

/** Prints the component types of one peer, or the nodes that a path selects. */
export async function components(path: string | undefined, flags: ComponentsFlags): Promise<void> {
  const query = path === undefined ? '' : `?${new URLSearchParams({ path })}`;
  const body = await fetchText(`/components${query}`, flags);
  const known = (await body.json()) as readonly InventoryEntry[] | NodesReport;
  if (flags.json) console.log(JSON.stringify(known, undefined, 2));
  else console.log('nodes' in known ? nodesTable(known) : inventoryTable(known));
}

/** Sets the attributes that a path selects at one peer. */
export async function setAttributes(path: string, value: string, flags: ComponentsFlags): Promise<void> {
  const body = await fetchText(`/components?${new URLSearchParams({ path, value })}`, flags, 'POST');
  const { set } = (await body.json()) as { readonly set: number };
  console.log(`Set ${set === 1 ? 'one attribute' : `${set} attributes`} to ${value} until the peer restarts.`);
}

function inventoryTable(entries: readonly InventoryEntry[]): string {
  const rows = entries.map(({ definition, version, count, speaksWith }) => {
    const partners = speaksWith.map((partner) => `${partner.definition} ${partner.version} (${partner.type})`);
    return [definition, version, String(count), [...new Set(partners)].join(', ')];
  });
  return table(['COMPONENT', 'VERSION', 'RUNNING', 'SPEAKS WITH'], rows);
}

function nodesTable({ found, nodes }: NodesReport): string {
  if (found === 0) return 'The path selects nothing. Without a path the command shows all components.';
  const rows = nodes.map((node) => [
    node.path || '/',
    node.type ?? '',
    node.state ?? '',
    String(node.waiting ?? ''),
    valuesOf(node),
  ]);
  const whole = table([nodes[0]!.kind.toUpperCase(), 'TYPE', 'STATE', 'WAITING', 'VALUES'], rows);
  return found > nodes.length ? `${whole}\n... and ${found - nodes.length} more` : whole;
}

function valuesOf({ value, attributes = {} }: NodeReport): string {
  if (value !== undefined) return JSON.stringify(value);
  return Object.entries(attributes)
    .map(([name, one]) => `${name}=${JSON.stringify(one)}`)
    .join(' ');
}
