import type { DomainReport } from '../../httpApi/index.ts';
import { table } from '../format.ts';
import { fetchJson, fetchText, type PeerFlags } from '../httpClient.ts';
import { deployKeyIn } from './deployKey.ts';

export async function listDomains(flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const reports = await fetchJson<readonly DomainReport[]>('/domains', flags);
  if (flags.json) return console.log(JSON.stringify(reports, undefined, 2));
  if (reports.length === 0) return console.log('No application has a domain. Name one under domains in its file.');

  const rows = reports.map((report) => [report.address, report.owner, delayOf(report) ?? '']);
  console.log(table(['ADDRESS', 'APPLICATION', ''], rows));
}

export async function transferDomain(address: string, app: string, flags: PeerFlags): Promise<void> {
  const path = `/domains/transfer?${new URLSearchParams({ address, to: app })}`;
  const response = await fetchText(path, flags, 'POST', undefined, deployKeyIn(flags.data));
  const report = (await response.json()) as DomainReport;

  const delay = delayOf(report);
  console.log(`${report.address} belongs to ${app}${delay === undefined ? '' : `, but ${delay}`}.`);
}

/** Says why the owner does not get the requests yet. */
function delayOf({ owner, servedBy }: DomainReport): string | undefined {
  if (servedBy === owner) return undefined;

  return `${servedBy === undefined ? 'nothing serves it' : `${servedBy} serves it`} until ${owner} is live with it`;
}
