import type { InventoryEntry } from '../../foundation/component/index.ts';
import type { AppNodesReport, NodeReport, NodesReport } from '../../management/httpApi/index.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printableJson, printJson, table } from '../core/format.ts';
import { printState } from './storedComponent.ts';

export interface ComponentsFlags extends PeerFlags {
  readonly json?: boolean;
  /** The application whose components are meant, instead of those of a peer. */
  readonly app?: string;
  /** `TYPE/NAME` of a callable component. */
  readonly state?: string;
}

/** Prints the component types of one peer, or the nodes that a path selects. */
export async function components(path: string | undefined, flags: ComponentsFlags): Promise<void> {
  if (flags.state !== undefined && path !== undefined) throw new Exit(2, 'Use either a path or --state.');
  if (flags.state !== undefined) return printState(flags.state, flags);

  const query = path === undefined ? '' : `?${new URLSearchParams({ path })}`;
  if (flags.app !== undefined) {
    const report = await inspectApp(flags.app, query, 'GET', flags);
    return flags.json ? printJson(report) : console.log(nodesTable(report));
  }

  const body = await fetchText(`/components${query}`, flags);
  const known = (await body.json()) as readonly InventoryEntry[] | NodesReport;
  if (flags.json) console.log(JSON.stringify(known, undefined, 2));
  else console.log('nodes' in known ? nodesTable(known) : inventoryTable(known));
}

/** Sets the attributes that a path selects at one peer. */
export async function setAttributes(path: string, value: string, flags: ComponentsFlags): Promise<void> {
  const query = `?${new URLSearchParams({ path, value })}`;
  const done = (count: number): string => `Set ${count === 1 ? 'one attribute' : `${count} attributes`} to ${value}`;
  if (flags.app !== undefined) {
    const { found, nodes, errors, silent } = await inspectApp(flags.app, query, 'POST', flags);

    // Each instance that serves a type reports the attributes of the type.
    const ofTypes = nodes.map((node) => node.path).filter((one) => !one.includes('/'));
    const repeated = ofTypes.length - new Set(ofTypes).size;
    if (found > 0) console.log(`${done(found - repeated)}.`);
    if (errors.length > 0) throw new Exit(2, `${errors.join('.\n')}.`);
    if (found === 0 && silent.length > 0) throw new Exit(1, 'The value may still be set. Query the path to check.');
    if (found === 0)
      throw new Exit(1, `The path selects nothing. selfman components --app ${flags.app} shows the names.`);
    return;
  }

  const { set } = (await (await fetchText(`/components${query}`, flags, 'POST')).json()) as { readonly set: number };
  console.log(`${done(set)} until the peer restarts.`);
}

async function inspectApp(
  app: string,
  query: string,
  method: 'GET' | 'POST',
  flags: PeerFlags,
): Promise<AppNodesReport> {
  const response = await fetchText(`/apps/${encodeURIComponent(app)}/components${query}`, flags, method);
  const report = (await response.json()) as AppNodesReport;
  if (report.silent.length > 0) console.error(`No answer within 2 s from: ${report.silent.join(', ')}.`);
  return report;
}

function inventoryTable(entries: readonly InventoryEntry[]): string {
  const rows = entries.map(({ definition, version, count, speaksWith }) => {
    const partners = speaksWith.map((partner) => `${partner.definition} ${partner.version} (${partner.type})`);
    return [definition, version, String(count), [...new Set(partners)].join(', ')];
  });
  return table(['COMPONENT', 'VERSION', 'RUNNING', 'CONNECTED TO'], rows);
}

function nodesTable({ found, nodes }: NodesReport | AppNodesReport): string {
  if (found === 0) return 'The path selects nothing. Without a path the command shows all components.';

  const rows = nodes.map((node) => [
    node.path || '/',
    ...('instance' in node ? [node.instance] : []),
    node.type ?? '',
    node.state ?? '',
    String(node.waiting ?? ''),
    valuesOf(node),
  ]);
  const [first = { kind: 'node' }] = nodes;
  const whole = table(
    [first.kind.toUpperCase(), ...('instance' in first ? ['INSTANCE'] : []), 'TYPE', 'STATE', 'WAITING', 'VALUES'],
    rows,
  );
  return found > nodes.length ? `${whole}\n... and ${found - nodes.length} more` : whole;
}

function valuesOf({ value, attributes = {} }: NodeReport): string {
  if (value !== undefined) return printableJson(value);
  return Object.entries(attributes)
    .map(([name, one]) => `${name}=${printableJson(one)}`)
    .join(' ');
}
