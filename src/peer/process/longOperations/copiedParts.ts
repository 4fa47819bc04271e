import { keepsPasswordsInFiles } from '../../../apps/hosting/document/index.ts';
import { isMysqlImage } from '../../../apps/hosting/service/index.ts';
import type { AppReport, DataReport } from '../../../management/httpApi/index.ts';

/** Returns the databases and folders of the source's services that the copy has too. Throws if one cannot take its data. */
export function partsToCopy(source: AppReport, copy: AppReport): readonly Pick<DataReport, 'kind' | 'service'>[] {
  const parts = source.services.flatMap(({ name, engine, data }) => {
    const own = copy.services.find((one) => one.name === name);
    if (own === undefined || data === undefined) return [];
    if (own.engine === engine) return { kind: data.kind, service: data.service };

    const advice =
      engine === undefined
        ? `Give it x-selfman: { store: false } in the overlay of a new copy, or first run selfman apps convert ${source.name}.${name} --managed`
        : 'Give it the same settings in a new copy';
    throw new Error(`of ${source.name}.${name} and ${copy.name}.${name}, only one is a managed database. ${advice}`);
  });

  // Several services may share one folder.
  return [...new Map(parts.map((part) => [`${part.kind} ${part.service}`, part])).values()];
}

/** The files of MariaDB and MySQL have the passwords of the source. Only their backups have a dump without those. */
export function isCopiedByDump({ services }: AppReport, keeper: string): boolean {
  return services.some(({ data, imageName = '' }) => data?.service === keeper && isMysqlImage(imageName));
}

/** Names the services whose data the copy does not get, or gets with the passwords of the source. */
export function notesOn(source: AppReport, copy: AppReport): readonly string[] {
  return source.services.flatMap(({ name, kind, engine, data, imageName = '' }) => {
    const own = `${copy.name}.${name}`;
    if (!copy.services.some((one) => one.name === name))
      return data === undefined ? [] : `The data of ${source.name}.${name} is not copied: there is no ${own}.`;

    if (kind === 'store' && engine === undefined)
      return `${own} starts empty, so that no queued job or timer of ${source.name} runs twice.`;

    return data?.kind === 'folder' && keepsPasswordsInFiles(imageName)
      ? `Warning: ${own} has the passwords of ${source.name}.${name}, which are in its files. Change them with selfman exec ${own}.`
      : [];
  });
}
