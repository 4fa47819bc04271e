import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Isolation } from '../../../hosting/index.ts';
import { buildFolder } from '../../build/index.ts';
import { fixedReleasePath } from '../../machine/index.ts';

interface ReleaseView {
  /** The path at which processes see the release. */
  readonly shown: string;
  readonly hasFixedPath: boolean;
}

/** A build may write its own path into its results, so jails show a built release at the same path everywhere. */
export function viewOfRelease(release: string, isolation: Isolation): ReleaseView {
  const hasFixedPath = isolation === 'jail' && existsSync(join(release, buildFolder));
  return { shown: hasFixedPath ? fixedReleasePath : release, hasFixedPath };
}
