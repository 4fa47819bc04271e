import { type DomainOption, parseDomainOption } from '../../apps/hosting/document/index.ts';
import type { AppReport, AppSetup } from '../../management/httpApi/index.ts';
import { candidates, fetchFirst, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { secretsOf } from './initialFile.ts';

export interface SetupFlags {
  readonly domain?: readonly string[];
  readonly forgetDomains?: boolean;
  readonly pathsAsVolumes?: boolean;
  readonly dropPrivileges?: boolean;
}

export const setupOfNewApp: AppSetup = {
  secrets: [],
  remembered: { followsHints: true },
  format: 'none',
  takesSecrets: true,
};

/** Exits if no peer answers: a secret that was missed would become an empty variable, and a domain would be lost. */
export async function readSetup(name: string, flags: PeerFlags): Promise<AppSetup> {
  const reader = new PatientReader(flags);
  const setup = await reader.read<AppSetup | null>(pathOf(name), null);
  if (setup !== null) return setup;

  const apps = await reader.read<readonly AppReport[]>('/apps');
  return { secrets: apps.find((app) => app.name === name)?.secrets ?? [] };
}

/** Like `readSetup`. Without an answer it takes the application for a new one. */
export async function guessSetup(name: string, flags: PeerFlags): Promise<AppSetup> {
  const response = await fetchFirst(candidates(flags.http, flags.data), pathOf(name));
  if (response?.status === 404) return { secrets: await secretsOf(name, flags) };

  return response?.ok ? ((await response.json()) as AppSetup) : setupOfNewApp;
}

/** Peers before version 0.6.0 lack this route. */
function pathOf(name: string): string {
  return `/apps/${encodeURIComponent(name)}/setup`;
}

/** Applies the options that change what is remembered. */
export function withOptions(
  setup: AppSetup,
  { domain, forgetDomains, pathsAsVolumes, dropPrivileges }: SetupFlags,
): AppSetup {
  if (setup.remembered === undefined && (domain || pathsAsVolumes || dropPrivileges))
    throw new Exit(
      1,
      'Nothing was deployed: options that are remembered, such as --domain, need the current version on all peers.',
    );

  const forgotten = forgetDomains && { domains: undefined, baseDomain: undefined };
  const added = {
    ...(pathsAsVolumes && { hasPathsAsVolumes: pathsAsVolumes }),
    ...(dropPrivileges && { dropsPrivileges: dropPrivileges }),
  };
  return {
    ...setup,
    ...(forgetDomains && { liveDomains: undefined }),
    remembered: setup.remembered && { ...setup.remembered, ...forgotten, ...added },
  };
}

export function domainOptionsIn({ domain = [] }: SetupFlags): readonly DomainOption[] {
  return domain.map((text) => {
    const option = parseDomainOption(text);
    if (!option.ok) throw new Exit(2, `Invalid --domain ${text}. ${option.error} Nothing was deployed.`);

    return option.value;
  });
}
