import type { DomainReport } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { table } from '../core/format.ts';
import { readSetup } from '../project/appSetup.ts';
import { change } from './apps.ts';
import { followRollout } from './rollout.ts';
import { parseAppName } from './serviceName.ts';

export async function listDomains(flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const reports = await fetchJson<readonly DomainReport[]>('/domains', flags);
  if (flags.json) return console.log(JSON.stringify(reports, undefined, 2));
  if (reports.length === 0)
    return console.log('No application has a domain. Name one under domains in its file, or use selfman domains add.');

  const rows = reports.map((report) => [
    report.address,
    report.owner,
    report.isInherited ? 'until its next deployment' : (delayOf(report) ?? ''),
  ]);
  console.log(table(['ADDRESS', 'APPLICATION', ''], rows));
}

export async function addDomain(domain: string, name: string, flags: PeerFlags): Promise<void> {
  checkOrder('add', domain, name);
  const { app, part } = parseAppName(name);
  await checkSupport(app, flags);

  const query = new URLSearchParams({ domain, ...(part !== undefined && { service: part }) });
  const { release } = await change(`/apps/${app}/domains?${query}`, flags);
  if (release === undefined) return console.log(`${name} has ${domain} already.`);

  console.log(`v${release} of ${app} adds ${domain}.`);

  await followRollout(app, release, flags);
}

export async function removeDomain(domain: string, name: string, flags: PeerFlags): Promise<void> {
  checkOrder('remove', domain, name);
  await checkSupport(name, flags);

  const path = `/apps/${name}/domains?${new URLSearchParams({ domain })}`;
  const { release = 0, dropped = [domain] } = await change(path, flags, undefined, 'DELETE');
  console.log(
    `v${release} of ${name} no longer serves ${dropped.join(', ')}. If its file names it, remove it there too.`,
  );

  await followRollout(name, release, flags);
}

function checkOrder(command: string, domain: string, name: string): void {
  if (!domain.includes('.') && name.includes('.'))
    throw new Exit(2, `The domain comes first. Run: selfman domains ${command} ${name} ${domain}`);
}

async function checkSupport(app: string, flags: PeerFlags): Promise<void> {
  if ((await readSetup(app, flags)).liveDomains === undefined)
    throw new Exit(1, 'Nothing has changed: this peer is too old for this command. Run selfman upgrade first.');
}

export async function transferDomain(address: string, app: string, flags: PeerFlags): Promise<void> {
  const path = `/domains/transfer?${new URLSearchParams({ address, to: app })}`;
  const response = await fetchText(path, flags, 'POST', undefined, deployKeyIn(flags.data));
  const report = (await response.json()) as DomainReport;

  const delay = delayOf(report);
  console.log(`${report.address} belongs to ${app}${delay === undefined ? '' : `, but ${delay}`}.`);
  if (report.takenFrom !== undefined && report.takenFrom !== report.servedBy)
    console.log(`${report.takenFrom} no longer serves ${report.address}.`);
}

/** Says why the owner does not get the requests yet. */
function delayOf({ owner, servedBy }: DomainReport): string | undefined {
  if (servedBy === owner) return undefined;

  return `${servedBy === undefined ? 'nothing serves it' : `${servedBy} serves it`} until ${owner} is live with it`;
}
