import type { DatabaseOrder } from '../../hosting/index.ts';
import { HostHome } from './hostHome.ts';
import { ImageHome } from './image/imageHome.ts';
import type { DatabaseParts, PostgresHome, Scratch } from './postgresHome.ts';

/** Throws if this machine cannot run the database. */
export async function openHome(
  parts: DatabaseParts,
  order: DatabaseOrder,
  signal: AbortSignal,
  scratch?: Scratch,
): Promise<PostgresHome> {
  const { record } = order;
  if (record.hasImage) return new ImageHome(parts, record, await parts.images.open(record, signal), scratch);

  return new HostHome(parts, order, await parts.installations.folderOf(record.major), scratch);
}
