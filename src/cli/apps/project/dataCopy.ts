import type { AppReport } from '../../../httpApi/index.ts';
import { Exit } from '../../exit.ts';
import { restoreFolder } from '../../folders/folderRestore.ts';
import type { PeerFlags } from '../../httpClient.ts';
import { appNamed, change } from '../apps.ts';
import { restoreDatabase } from '../databaseRestore.ts';

/** Gives a stopped copy the last backups of its source, and starts it. One that has its data already keeps that. */
export async function copyData(name: string, { http, data }: PeerFlags): Promise<void> {
  const flags = { data, ...(http !== undefined && { http }) };
  const copy = await appNamed(name, flags);
  if (!copy.awaitsData) return;

  const source = await appNamed(copy.dataFrom!, flags);
  try {
    for (const { kind, service } of partsToCopy(source, copy)) {
      const from = `${source.name}.${service}`;
      const as = `${name}.${service}`;

      if (kind === 'database') await restoreDatabase(from, { ...flags, as, hasNewPasswords: true });
      else await restoreFolder(from, { ...flags, as });
    }
  } catch (error) {
    if (!(error instanceof Exit)) throw error;

    const advice = `${name} stays stopped. Deploy it again, or start it without that data: selfman apps start ${name}`;
    throw new Exit(error.code, `${error.message}\n${advice}`);
  }

  for (const { name: store } of copy.services.filter(({ kind, engine }) => kind === 'store' && engine === undefined))
    console.log(`${name}.${store} starts empty, so that no queued job or timer of ${source.name} runs twice.`);

  await change(`/apps/${name}/start`, flags);
}

/** Returns the databases and folders of the source for which the copy has a service of the same kind. */
export function partsToCopy(source: AppReport, copy: AppReport): readonly { kind: string; service: string }[] {
  const shared = source.services.filter(({ name, kind, engine }) =>
    copy.services.some((one) => one.name === name && one.kind === kind && one.engine === engine),
  );
  const parts = shared.flatMap(({ data }) => (data === undefined ? [] : { kind: data.kind, service: data.service }));

  // Several services may share one folder.
  return [...new Map(parts.map((part) => [`${part.kind} ${part.service}`, part])).values()];
}
