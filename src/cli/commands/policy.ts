import { createReadStream } from 'node:fs';
import { type PolicyReport, policyBytesMax, type SettingReport } from '../../management/httpApi/index.ts';
import { fetchJson, fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { table } from '../core/format.ts';
import { utf8Of } from '../core/utf8.ts';

interface PolicyFlags extends PeerFlags {
  readonly json?: boolean;
  readonly text?: boolean;
}

const sources = { policy: 'policy', option: 'option of this peer', default: 'default' } as const;

/** Prints the settings of a peer, or the document of the policy. */
export async function policy({ json, text, ...flags }: PolicyFlags): Promise<void> {
  if (text) return print(await fetchText('/policy?text', flags));
  const report = await fetchJson<PolicyReport>('/policy', flags);
  if (json) return console.log(JSON.stringify(report, undefined, 2));
  const rows = report.settings.map(({ name, value, from }) => [name, value, sources[from]]);
  console.log(`${table(['SETTING', 'VALUE', 'FROM'], rows)}\n\n${loopsText(report.settings)}\n${originText(report)}`);
}

/** Stores the document in a file, or in standard input, as the policy for all peers. Prints what changed. */
export async function setPolicy(path: string, flags: PeerFlags): Promise<void> {
  await print(await fetchText('/policy', flags, 'PUT', await documentIn(path)));
}

/** Prints what a document would change. */
export async function diffPolicy(path: string, flags: PeerFlags): Promise<void> {
  await print(await fetchText('/policy?check', flags, 'PUT', await documentIn(path)));
}

/** Prints what the loops would have done in the last day if a document had been the policy. */
export async function testPolicy(path: string, flags: PeerFlags): Promise<void> {
  await print(await fetchText('/policy?test', flags, 'PUT', await documentIn(path)));
}

async function print(response: Response): Promise<void> {
  console.log((await response.text()).trimEnd());
}

/** The document as UTF-8. `-` is standard input. */
async function documentIn(path: string): Promise<Uint8Array<ArrayBuffer>> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of utf8Of(path === '-' ? process.stdin : createReadStream(path))) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > policyBytesMax)
      throw new Exit(2, `${path} has more than ${policyBytesMax / 1024} KB. Nothing was changed.`);
  }
  return Buffer.concat(chunks);
}

function loopsText(settings: readonly SettingReport[]): string {
  const words: Readonly<Record<string, string>> = { act: 'acts', advise: 'only advises', off: 'is off' };
  const loops = settings.filter(({ name }) => name.startsWith('loops.'));
  const parts = loops.map(({ name, value }) => `${name.slice('loops.'.length)} ${words[value] ?? value}`);
  return `Loops: ${parts.join(', ')}.`;
}

function originText({ version, atMs, by }: PolicyReport): string {
  if (version === 0) return 'No policy is set. To begin one: selfman policy --text > policy.yaml';
  return `Version ${version} of the policy, set at ${new Date(atMs).toISOString()} through ${by}.`;
}
