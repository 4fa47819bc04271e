import type { StreamLink } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson } from '../core/format.ts';

interface LinkFlags extends PeerFlags {
  readonly expires?: string;
  readonly json?: boolean;
}

export async function printLink(name: string, { expires, json, ...flags }: LinkFlags): Promise<void> {
  const query = expires === undefined ? '' : `?expires=${encodeURIComponent(expires)}`;
  const response = await fetchText(pathOf(name) + query, flags, 'POST', undefined, deployKeyIn(flags.data));
  const link = (await response.json()) as StreamLink;

  if (json) return printJson(link);
  if (link.url === null) throw new Exit(1, `No peer serves ${name} now. selfman tv list shows its state.`);
  console.log(link.url);
}

export async function revokeLinks(name: string, flags: PeerFlags): Promise<void> {
  await fetchText(pathOf(name), flags, 'DELETE', undefined, deployKeyIn(flags.data));
  console.log(`Revoked all links to ${name}.`);
}

function pathOf(name: string): string {
  return `/tv/${encodeURIComponent(name)}/links`;
}
