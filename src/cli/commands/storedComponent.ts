import type { CallableReport } from '../../management/httpApi/index.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson } from '../core/format.ts';

/** Prints the stored state of a callable component. `address`: `TYPE/NAME`, where the name is not escaped. */
export async function printState(
  address: string,
  flags: PeerFlags & { readonly app?: string; readonly json?: boolean },
): Promise<void> {
  const [, type, name = ''] = /^([^/]+)\/(.*)$/s.exec(address) ?? [];
  if (flags.app === undefined || type === undefined)
    throw new Exit(2, 'Use selfman components --app APP --state TYPE/NAME.');

  const path = `/apps/${encodeURIComponent(flags.app)}/callables/${encodeURIComponent(type)}/record`;
  const response = await fetchText(`${path}?${new URLSearchParams({ name })}`, flags);
  const report = (await response.json()) as CallableReport;
  if (flags.json) return printJson(report);

  if (report.record === 'invalid') throw new Exit(1, `Another program has overwritten the record of ${address}.`);
  if (report.state === undefined) throw new Exit(1, `${address} has no stored state. The console lists the names.`);

  console.log(report.state.text);
  if (report.state.text.endsWith('…'))
    console.error(`The output is cut. The state has ${report.state.length} characters.`);
}
