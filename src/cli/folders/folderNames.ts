import type { DataReport } from '../../httpApi/index.ts';
import { Exit } from '../exit.ts';

/** Splits `APP.SERVICE`. */
export function parseFolderName(name: string): { readonly app: string; readonly service: string } {
  const [, app, service] = /^([a-z][\w-]*)\.([\w-]+)$/.exec(name) ?? [];
  if (app === undefined || service === undefined)
    throw new Exit(2, `Invalid folder: ${name}. Use APP.SERVICE, such as shop.web.`);

  return { app, service };
}

export function folderIn(reports: readonly DataReport[], name: string): DataReport | undefined {
  return reports.find(({ kind, app, service }) => kind === 'folder' && `${app}.${service}` === name);
}
