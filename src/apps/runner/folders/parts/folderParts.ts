import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { publishSync, syncTree } from '../../../../foundation/disk/index.ts';
import { keptPathsOf } from '../../../hosting/index.ts';
import { handOver, type KeptPart, remove } from '../../machine/index.ts';
import { placeIn, seedAt } from '../mountPoint.ts';
import { addedName, hasLayout, type LayoutRequest, locate, recordLayout } from './folderLayout.ts';
import { isMissing, withHeldFolder } from './heldFolder.ts';

/** Returns a part of the kept folder for each path under `keep`. A new part begins with the deployed files. */
export async function prepareParts(request: LayoutRequest, release: string): Promise<readonly KeptPart[]> {
  const { files, uid } = request;
  if (!hasLayout(files)) recordLayout(request, draftBeside(files));

  const parts: KeptPart[] = [];
  for (const path of keptPathsOf(request)) {
    const names = locate(request, path);
    const source = join(files, ...names);
    const target = placeIn(release, path);

    const seed = seedAt(target);
    if (seed !== undefined && isMissing(source)) await beginWith(seed, names, request);

    const { dev, ino } = withHeldFolder(files, names, uid, (held) => statSync(held, { bigint: true }));
    parts.push({
      source,
      target,
      identity: `${dev}:${ino}`,
      ...(source === files && { hidden: join(target, addedName) }),
    });
  }

  return parts;
}

async function beginWith(seed: string, names: readonly string[], { files, uid }: LayoutRequest): Promise<void> {
  const draft = draftBeside(files);

  try {
    await cp(seed, draft, { recursive: true, verbatimSymlinks: true });
    if (uid !== undefined) await handOver(draft, uid);
    await syncTree(draft);

    withHeldFolder(files, names.slice(0, -1), uid, (parent) => {
      const place = join(parent, names.at(-1)!);
      // Another task may have been faster.
      if (isMissing(place)) publishSync(draft, place);
    });
  } finally {
    await remove(draft);
  }
}

/** Returns a free path in the `base` of the `StoreFolder`. */
function draftBeside(files: string): string {
  return join(files, '../..', `draft-${randomUUID()}`);
}
