import { refusalIn } from '../../management/httpApi/client/index.ts';
import { atParameter, problemsIn, type SelfTestResult, type StatusReport } from '../../management/httpApi/index.ts';
import { upgradedPeers } from '../../peer/maintenance/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { candidates, fetchFirst, fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table } from '../core/format.ts';
import { checkMsMax } from './limits.ts';

/** The self-test of one machine. It has either `results` or `error`. */
export interface CheckedMachine {
  readonly name: string;
  readonly results?: readonly SelfTestResult[];
  readonly error?: string;
}

/** Tests the named machines, or all. Exits with 1 unless each passes each test. */
export async function checkMachines(
  given: readonly string[],
  flags: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const { peers } = await fetchJson<StatusReport>('/status', flags);
  const all = upgradedPeers(peers)
    .map(({ name }) => name)
    .sort();

  const unknown = given.find((name) => !all.includes(name));
  if (unknown !== undefined) throw new Exit(2, `There is no machine ${unknown}. Choose from ${all.join(', ')}.`);

  const checked = await runChecks(given.length === 0 ? all : [...new Set(given)], flags);
  if (flags.json) printJson(checked);
  else printChecks(checked);

  if (checked.some(({ results }) => results === undefined || problemsIn(results).length > 0)) process.exitCode = 1;
}

export function runChecks(names: readonly string[], flags: PeerFlags): Promise<readonly CheckedMachine[]> {
  const check = async (name: string): Promise<CheckedMachine> => {
    const path = `/machine/check?${new URLSearchParams({ [atParameter]: name })}`;
    const response = await fetchFirst(
      candidates(flags.http, flags.data),
      path,
      'POST',
      undefined,
      deployKeyIn(flags.data),
      checkMsMax,
    );

    if (response === undefined) return { name, error: 'No peer answers.' };
    return response.ok
      ? { name, results: (await response.json()) as SelfTestResult[] }
      : { name, error: await refusalIn(response) };
  };

  return Promise.all(names.map(check));
}

export function printChecks(checked: readonly CheckedMachine[]): void {
  const kinds = checked.find(({ results }) => results)?.results?.map(({ kind }) => kind) ?? [];
  const rows = checked.map(({ name, results }) => [
    name,
    ...kinds.map((kind) => results?.find((one) => one.kind === kind)?.outcome ?? 'not tested'),
  ]);
  if (kinds.length > 0) console.log(table(['MACHINE', ...kinds.map((kind) => kind.toUpperCase())], rows));

  for (const { name, results = [], error } of checked) {
    if (error !== undefined) console.log(`${name}: ${error}`);
    for (const { kind, problem, remedy } of problemsIn(results))
      console.log(`${name}, ${kind}: ${problem}. ${remedy}.`);
  }
}
