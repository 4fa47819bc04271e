import { setTimeout as pause } from 'node:timers/promises';
import { isOpenRequest, type MaintenanceReport } from '../../management/httpApi/index.ts';
import { officialMirror } from '../../peer/server/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { candidates, fetchFirst, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { progressPollMs, silenceMsMax } from './limits.ts';
import { linesOf, listMachines } from './machineList.ts';
import { type NodeFlags, nodeSourceOf } from './nodeOptions.ts';

interface UpdateFlags extends PeerFlags, NodeFlags {
  readonly allowDowntime?: boolean;
  readonly cancel?: boolean;
}

/** Begins a round of maintenance or joins the open one, and follows it to its end. */
export async function updateMachines(flags: UpdateFlags): Promise<void> {
  const key = deployKeyIn(flags.data);
  if (flags.cancel)
    return console.log((await (await fetchText('/maintenance', flags, 'DELETE', undefined, key)).text()).trim());

  if (flags.nodeChecksums === undefined && flags.nodeMirror !== officialMirror)
    throw new Exit(2, '--node-mirror needs --node-checksums, which names the release.');

  const node = flags.nodeChecksums === undefined ? undefined : nodeSourceOf(flags);
  const query = new URLSearchParams({
    ...(flags.allowDowntime && { 'allow-downtime': 'true' }),
    ...(node && { 'node-mirror': node.mirror }),
  });
  const response = await fetchText(
    `/maintenance?${query}`,
    flags,
    'POST',
    node && new TextEncoder().encode(node.checksums),
    key,
  );
  console.log(
    'The machines search for updates, and go on without this command. selfman machine update --cancel ends the round.',
  );

  const { request, turn } = await follow((await response.json()) as MaintenanceReport, flags);
  if (request?.failure !== undefined) {
    const advice =
      turn?.phase === 'failed' ? '\nNo further machine is patched. Repair the cause, and run this again.' : '';
    throw new Exit(1, `The round has ended early. ${request.failure}.${advice}`);
  }

  if (request?.leftovers?.length)
    throw new Exit(
      1,
      ['The round is done, but not all is up to date.', ...request.leftovers.map((line) => `${line}.`)].join('\n'),
    );

  console.log('All machines are up to date.\n');
  await listMachines(flags);
}

async function follow(first: MaintenanceReport, flags: PeerFlags): Promise<MaintenanceReport> {
  let record = first;
  let printed: readonly string[] = [];
  let answeredMs = performance.now();

  while (isOpenRequest(record.request)) {
    const lines = [...linesOf(record)];
    for (const line of lines.filter((one) => !printed.includes(one))) console.log(line);
    printed = lines;

    await pause(progressPollMs);
    const response = await fetchFirst(candidates(flags.http, flags.data), '/maintenance');
    const read = await response?.json().catch(() => undefined);
    if (response?.ok && read !== undefined) {
      record = read as MaintenanceReport;
      answeredMs = performance.now();
    }

    if (performance.now() - answeredMs > silenceMsMax)
      throw new Exit(
        3,
        `No peer has answered for ${silenceMsMax / 60_000} minutes. The round may go on: see selfman machine list.`,
      );
  }

  return record;
}
