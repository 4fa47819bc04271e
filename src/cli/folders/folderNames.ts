import type { DataReport } from '../../management/httpApi/index.ts';

export function folderIn(reports: readonly DataReport[], name: string): DataReport | undefined {
  return reports.find(({ kind, app, service }) => kind === 'folder' && `${app}.${service}` === name);
}
