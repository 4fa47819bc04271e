import {
  activityOf,
  atParameter,
  isOpenRequest,
  type LoopsReport,
  type MachineStatus,
  type MaintenanceReport,
  type PolicyReport,
  type ServerReport,
  type StatusReport,
} from '../../management/httpApi/index.ts';
import { nameOfDistribution } from '../../peer/health/index.ts';
import { leftoverOf, upgradedPeers } from '../../peer/maintenance/index.ts';
import { candidates, fetchFirst, fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { printJson, table, timeText } from '../core/format.ts';

/** Its other fields are missing if its peer does not answer. */
type ListedMachine = Partial<MachineStatus> & { readonly name: string };

/** Prints the software of each machine, what is due there, and the state of the maintenance. */
export async function listMachines(flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const { peers } = await fetchJson<StatusReport>('/status', flags);
  const names = upgradedPeers(peers)
    .map(({ name }) => name)
    .sort();
  const [machines, maintenance, policy, { held }] = await Promise.all([
    Promise.all(names.map((name) => machineNamed(name, flags))),
    fetchJson<MaintenanceReport>('/maintenance', flags),
    fetchJson<PolicyReport>('/policy', flags),
    fetchJson<LoopsReport>('/loops', flags),
  ]);
  if (flags.json) return printJson({ machines, maintenance });

  const rows = machines.map(({ name, server }) => [name, ...(server === undefined ? ['unknown'] : columnsOf(server))]);
  console.log(table(['MACHINE', 'SYSTEM', 'NODE', 'UPDATES', 'REBOOT', 'PACKAGES CHANGED'], rows));

  const setting = (name: string) => policy.settings.find((one) => one.name === `maintenance.${name}`)?.value;
  console.log(`\nmaintenance.mode is ${setting('mode')}, and the window is ${setting('window')}.`);
  if (held.includes('maintenance')) console.log('The loop is held. To end that: selfman resume maintenance');
  for (const line of [...machines.flatMap((one) => noteOn(one, maintenance) ?? []), ...linesOf(maintenance)])
    console.log(line);
}

async function machineNamed(name: string, flags: PeerFlags): Promise<ListedMachine> {
  const path = `/machine?${new URLSearchParams({ [atParameter]: name })}`;
  const response = await fetchFirst(candidates(flags.http, flags.data), path);

  return { name, ...(response?.ok && ((await response.json()) as MachineStatus)) };
}

function columnsOf(server: ServerReport): readonly string[] {
  const { distribution, nodeVersion, newerNode, keptBack, securityUpdates, rebootReason, changedAtMs } = server;
  const updates = server.updates + keptBack.length;

  return [
    nameOfDistribution(distribution),
    newerNode === undefined ? nodeVersion : `${nodeVersion} (${newerNode.version} is out)`,
    securityUpdates.length === 0 ? String(updates) : `${updates} (${securityUpdates.length} for security)`,
    rebootReason === undefined ? 'no' : 'due',
    changedAtMs === undefined ? '-' : timeText(changedAtMs),
  ];
}

function noteOn(
  { name, server, limitation, hasOwnNode }: ListedMachine,
  maintenance: MaintenanceReport,
): string | undefined {
  if (hasOwnNode === undefined) return `Peer ${name} does not answer, or runs an older version.`;
  if (limitation !== undefined) return `Peer ${name} ${limitation}.`;

  const leftover = server && leftoverOf(maintenance, name, server);
  return leftover && `${name}: ${leftover}.`;
}

/** Returns the progress of the maintenance, as sentences. */
export function* linesOf({ turn, request }: MaintenanceReport): Iterable<string> {
  if (turn !== undefined)
    yield `${turn.peer} ${activityOf(turn)}${turn.obstacle === undefined ? '' : `: ${turn.obstacle}`}.`;
  if (turn !== undefined || !isOpenRequest(request)) return;

  // While none has a turn, an obstacle that names one is outdated.
  for (const { name, obstacle } of request.waiting)
    if (obstacle !== undefined && !obstacle.startsWith('the machine of')) yield `${name} waits: ${obstacle}.`;
}
