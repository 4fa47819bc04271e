import { createReadStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { type AppPlan, archivePartBytes } from '../../apps/hosting/index.ts';
import { attempt } from '../../foundation/base/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { size } from '../core/format.ts';

/** Returns the paths of the image archives that a plan names. They are too large for a release. */
export function archivesOf({ services }: AppPlan): readonly string[] {
  return [
    ...new Set(
      services.flatMap(({ container }) => (container?.source.kind === 'archive' ? container.source.path : [])),
    ),
  ];
}

/** Sends an archive to the peer that will get the deployment. */
export async function uploadArchive(app: string, folder: string, path: string, flags: PeerFlags): Promise<void> {
  const stats = attempt(() => statSync(join(folder, path)));
  if (!stats?.isFile() || stats.size === 0)
    throw new Exit(2, `The archive ${path} is missing or empty. Nothing was deployed.`);

  console.log(`uploading ${path}, ${size(stats.size)}`);

  let offset = 0;
  for await (const part of createReadStream(join(folder, path), { highWaterMark: archivePartBytes })) {
    const query = new URLSearchParams({ path, offset: String(offset) });
    await (await fetchText(`/apps/${app}/archive?${query}`, flags, 'PUT', part, deployKeyIn(flags.data))).text();
    offset += part.length;
  }
}
