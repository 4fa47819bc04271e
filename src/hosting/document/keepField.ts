import type { Service } from '../index.ts';
import { pathLengthMax } from './limits.ts';

/** Whether a path names a folder below that of the application, apart from its packages. */
export function isKeepable(path: string): boolean {
  const isPlain = (part: string): boolean => /^[\w.@+-]+$/.test(part) && !/^(\.\.?|node_modules)$/.test(part);
  return path.length <= pathLengthMax && path.split('/').every(isPlain);
}

export function hasFolder({ keep, container }: Service): boolean {
  return keep !== undefined || (container?.mounts.some(({ kind }) => kind === 'volume') ?? false);
}

/** Returns why a service cannot keep its folder beside the other services; undefined if it can. */
export function keepProblem(service: Service, others: readonly Service[]): string | undefined {
  const { name, kind, keep, instances } = service;
  if (!hasFolder(service)) return undefined;
  if (kind !== 'program') return `Only a service with a command can keep a folder. Remove keep from ${name}.`;
  if (instances.max > 1) return `A folder has one writer, so ${name} has one instance. Remove instances, or keep.`;
  if (keep === undefined) return undefined;

  const overlaps = (a: string, b: string): boolean => `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`);
  const other = others.find((one) => one.keep !== undefined && overlaps(one.keep, keep));
  return other && `The services ${other.name} and ${name} keep the same folder. Give each a folder of its own.`;
}
