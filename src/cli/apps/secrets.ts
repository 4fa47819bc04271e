import { readFileSync } from 'node:fs';
import { unusedText } from '../../apps/hosting/index.ts';
import type { AppReport, OverriddenSecret } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { textOf } from '../core/utf8.ts';
import { textIn } from '../project/appFolder.ts';
import { parseEnvFile } from '../project/envFile.ts';
import { appNamed, change } from './apps.ts';
import { followRollout, newerSecretsText, waitingText } from './rollout.ts';

interface SecretFlags extends PeerFlags {
  readonly file?: string;
}

/** Sets one secret to what standard input says, or all of a file with lines such as `NAME=value`. */
export async function setSecrets(name: string, secret: string | undefined, flags: SecretFlags): Promise<void> {
  if ((secret === undefined) === (flags.file === undefined))
    throw new Exit(2, 'Name one secret, and give its value on standard input, or use --file FILE.');
  if (secret?.includes('='))
    throw new Exit(2, 'Give only the name here, and the value on standard input. Nothing was changed.');

  const values = flags.file === undefined ? { [secret!]: secretIn(readFileSync(0)) } : valuesIn(flags.file);
  if (secret !== undefined && values[secret] === '') console.error(`Warning: the value of ${secret} is empty.`);

  await useSecrets(name, values, `${Object.keys(values).join(', ')} changed.`, flags);
}

/** The value of a secret from standard input, without the line end. */
export function secretIn(given: Buffer): string {
  try {
    return textOf(given).replace(/\r?\n$/, '');
  } catch {
    throw new Exit(2, 'The value is not UTF-8 text. Encode it, for example with base64. Nothing was changed.');
  }
}

export async function removeSecret(name: string, secret: string, flags: PeerFlags): Promise<void> {
  await useSecrets(name, { [secret]: null }, `${secret} is removed.`, flags);
}

export async function revertSecret(name: string, secret: string, flags: PeerFlags): Promise<void> {
  await change(`/apps/${name}/revert-secret?${new URLSearchParams({ secret })}`, flags);
  console.log(`The next release of ${name} gets ${secret} as the live one has it.`);
}

async function useSecrets(
  name: string,
  values: Record<string, string | null>,
  done: string,
  flags: PeerFlags,
): Promise<void> {
  const {
    release,
    waitingRelease,
    unused = [],
    overridden = [],
    changedSecrets = [],
    isRestorable,
  } = await change(`/apps/${name}/secrets`, flags, JSON.stringify(values));
  console.log(done);
  for (const secret of overridden) console.log(overriddenText(secret));

  const unexplained = unused.filter((secret) => overridden.every((one) => one.name !== secret));
  if (unexplained.length > 0) console.log(unusedText(unexplained));

  const others = changedSecrets.filter((secret) => !Object.hasOwn(values, secret));
  if (others.length > 0) console.log(`The new release also gets the newest values of ${others.join(', ')}.`);

  const advice = changedSecrets.length === 0 ? undefined : newerSecretsText(name, changedSecrets);
  if (release !== undefined) await followRollout(name, release, flags, advice);
  else if (waitingRelease !== undefined) console.log(waitingText(name, waitingRelease));
  else if (isRestorable)
    console.log(`${name} is removed. Its next deployment gets these secrets. apps restore runs the old values.`);
  else if (!(await hasRelease(name, flags)))
    console.log(`No application ${name} was deployed yet. Its first deployment gets these secrets.`);
}

async function hasRelease(name: string, flags: PeerFlags): Promise<boolean> {
  const apps = await fetchJson<readonly AppReport[]>('/apps', flags);

  return apps.some((app) => app.name === name && app.services.length > 0);
}

function overriddenText({ name, source, isApplied }: OverriddenSecret): string {
  return isApplied
    ? `${name} came from ${source}, and the new release has the secret instead. Change it there too, or the next deployment brings the old value back.`
    : `warning: the services keep the value of ${name} from ${source}, which overrides the secret. Change it there, and deploy.`;
}

/** The values in a file with lines such as `NAME=value`, as dotenv reads them. */
export function valuesIn(path: string): Readonly<Record<string, string>> {
  const parsed = parseEnvFile(textIn(path));
  if (!parsed.ok)
    throw new Exit(2, `${path}: cannot read "${parsed.error}". Write NAME=value in each line. Nothing was changed.`);

  const values = parsed.value;
  if (Object.keys(values).length === 0)
    throw new Exit(2, `${path} has no lines such as NAME=value. Nothing was changed.`);
  return values;
}

export async function listSecrets(
  name: string,
  { json, ...flags }: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const { secrets } = await appNamed(name, flags);
  if (json) return console.log(JSON.stringify(secrets));
  console.log(secrets.length === 0 ? `${name} has no secrets.` : secrets.join('\n'));
}

export async function showGenerated(
  name: string,
  { json, ...flags }: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const values = await change(`/apps/${name}/generated`, flags);
  if (json) return console.log(JSON.stringify(values));

  const lines = Object.entries(values).map(([secret, value]) => `${secret}=${value}`);
  console.log(lines.join('\n') || `${name} has no generated values.`);
}
