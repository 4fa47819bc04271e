import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'dotenv';
import { stringify } from 'yaml';
import { newService } from '../../apps/hosting/document/index.ts';
import { type Count, isPassable } from '../../apps/hosting/index.ts';
import type { StoredService } from '../../apps/hosting/service/index.ts';
import { shellWord } from '../../foundation/base/index.ts';
import type { AppReport } from '../../management/httpApi/index.ts';
import { candidates, fetchFirst, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { type AppFolder, appFileIn, textIn } from './appFolder.ts';

/** Writes an application file with what was found, for people to change. */
export async function writeAppFile(folder: string, found: AppFolder, flags: PeerFlags): Promise<void> {
  const { path, isThere } = appFileIn(folder);
  if (isThere) throw new Exit(1, `${path} exists already.`);

  const { name, file, secretFiles } = found;
  const known = await secretsOf(name, flags);
  const isProgram = ({ kind }: StoredService): boolean => kind === 'program';

  // A REDIS_URL that is set already leads to the data of the application.
  const hasStore = found.usesRedis && file.services.some(isProgram) && !known.includes('REDIS_URL');
  const store = file.services.some((one) => one.name === 'data') ? 'redis-data' : 'data';
  const services: readonly StoredService[] = [
    ...file.services.map((one) => (hasStore && isProgram(one) ? { ...one, uses: [store] } : one)),
    ...(hasStore ? [{ ...newService(store), kind: 'store' } as const] : []),
  ];
  const envFile = ['.env', '.env.production', '.env.local'].find((one) => secretFiles.includes(one));
  const inFile = envFile === undefined ? [] : Object.keys(parse(textIn(join(folder, envFile))));
  const secrets = [...new Set([...inFile, ...known])].filter((one) => isPassable(one, { services }));
  const { build, prepare, shell } = file;
  const all = Object.fromEntries(services.map((one) => [one.name, settingsOf(one, secrets)]));
  const extra = { ...(build && { build }), ...(prepare && { release: prepare }), ...(shell && { shell }) };
  writeFileSync(path, stringify({ name, services: all, ...extra }, { aliasDuplicateObjects: false }));
  console.log(`Wrote ${path}. selfman deploy follows it.`);

  if (services.some(isProgram) && secrets.some((one) => !known.includes(one)))
    console.log(
      `Give its secrets their values first: selfman secrets set ${name} --file ${shellWord(join(folder, envFile!))}`,
    );
}

/** Returns the names of the secrets that are set; none if no peer answers. */
export async function secretsOf(name: string, { http, data }: PeerFlags): Promise<readonly string[]> {
  const response = await fetchFirst(candidates(http, data), '/apps');
  const apps = response?.ok ? ((await response.json()) as readonly AppReport[]) : [];
  return apps.find((app) => app.name === name)?.secrets ?? [];
}

function settingsOf(
  { kind, command, folder, fallback, instances, uses }: StoredService,
  secrets: readonly string[],
): object {
  if (kind === 'store') return { store: 'redis' };
  if (kind === 'files') return { static: folder, ...(fallback && { fallback }), instances: countText(instances) };
  return { command, instances: countText(instances), ...(uses.length > 0 && { depends_on: uses }), secrets };
}

function countText({ min, max }: Count): string | number {
  return min === max ? min : `${min}-${max}`;
}
