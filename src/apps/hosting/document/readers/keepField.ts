import type { AppPlan } from '../../index.ts';
import { keptPathsOf, runsCode, type StoredService } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';
import type { Advice, Open, OpenService } from '../fieldRow.ts';
import { type FieldValue, listIn } from '../fieldValue.ts';
import { keptPathsMax, pathLengthMax } from '../limits.ts';
import { readVolumes } from './containerFields.ts';

/** Whether a path names a folder below that of the application, apart from its packages. */
export function isKeepable(path: string): boolean {
  const isPlain = (part: string): boolean => /^[\w.@+-]+$/.test(part) && !/^(\.\.?|node_modules)$/.test(part);
  return path.length <= pathLengthMax && path.split('/').every(isPlain);
}

/** Whether no path is the same as another one, or within it. */
export function areApart(paths: readonly string[]): boolean {
  return paths.every((outer) => paths.filter((path) => `${path}/`.startsWith(`${outer}/`)).length === 1);
}

export function readKeep(value: Value, service: OpenService): Advice {
  return service.container ? readVolumes(value, service.container, service.name) : readFolders(value, service);
}

function readFolders({ list = [] }: Value, service: OpenService): Advice {
  const paths = list.map((text) => text.replace(/^\.\//, '').replace(/\/$/, ''));
  if (paths.length === 0 || paths.some((path) => !isKeepable(path) || /^(true|false|yes|no)$/i.test(path)))
    return 'Use a folder inside the application, such as data.';
  if (paths.length > keptPathsMax) return `Use at most ${keptPathsMax} folders.`;
  if (!areApart(paths)) return 'One of the folders contains another one. Remove the inner one.';

  service.keep = paths[0];
  if (paths.length > 1) service.keepList = { paths };
  return undefined;
}

function hasFolder({ keep, container }: StoredService): boolean {
  return keep !== undefined || (container?.mounts.some(({ kind }) => kind === 'volume') ?? false);
}

/** Returns why a service cannot keep its folder beside the other services; undefined if it can. */
export function keepProblem(service: StoredService, others: readonly StoredService[]): string | undefined {
  const { name, keep, instances } = service;
  if (!hasFolder(service)) return undefined;
  if (!runsCode(service)) return `Only a service with a command can keep a folder. Remove keep from ${name}.`;
  if (instances.max > 1) return `A folder has one writer, so ${name} has one instance. Remove instances, or keep.`;
  if (keep === undefined) return undefined;

  const other = others.find((one) => !areApart([one, service].flatMap(keptPathsOf)));
  return other && `The services ${other.name} and ${name} keep the same folder. Give each a folder of its own.`;
}

export function readWithoutPoints(value: FieldValue, plan: Open<Pick<AppPlan, 'withoutPoints'>>): Advice {
  plan.withoutPoints = listIn(value);

  return plan.withoutPoints === undefined ? 'List the names of services, such as [web].' : undefined;
}
