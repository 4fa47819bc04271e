import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { DataSet, Folder, Volume } from '../../hosting/index.ts';
import { blocksName } from '../blocks/index.ts';
import { filesName } from '../copier/index.ts';
import { type DataContext, StoreFolder } from '../data/index.ts';
import { ReplacedFiles, Workspace } from '../folders/index.ts';
import { remove } from '../machine/index.ts';

/** Returns the place of the files of a copied folder. */
export function copiedFilesOf(stores: string, record: DataSet): string {
  return join(new StoreFolder(stores, record).own, filesName);
}

/** After a conversion, the files of the former folder stay for a day. Returns their place, if this copy had any. */
export function retireFormerFolder(context: DataContext, record: Volume): string | undefined {
  const { stores } = context;
  if (record.former !== undefined || !existsSync(copiedFilesOf(stores, record))) return undefined;

  void new Workspace(context, 'mirror', record).remove();
  const place = new ReplacedFiles(stores, record).moveAll();
  void remove(new StoreFolder(stores, record).own);

  return place;
}

export function removeFailedConversion(stores: string, record: Folder): void {
  if (record.conversionProblem === undefined || !existsSync(copiedFilesOf(stores, record))) return;

  void remove(join(new StoreFolder(stores, record).base, blocksName));
}
