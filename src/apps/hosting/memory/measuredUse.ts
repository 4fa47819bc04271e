import { entryOf } from '../app.ts';
import type { AppPlacements } from '../instance.ts';
import type { AppSnapshot } from '../placement.ts';
import { fallenMs, fallenShare, startedMs, startMs, useMargin, useStepBytes } from './limits.ts';

type UseInput = Pick<AppSnapshot, 'app' | 'placed' | 'memory' | 'wallMs' | 'ageMs'>;
type Uses = AppPlacements['usedBytes'];

/** Remembers the use of each service. It rises at once and falls late, so that the record is seldom written. */
export function withMeasuredUse(input: UseInput): AppPlacements {
  const { app, placed, memory, wallMs, ageMs } = input;
  const measured = placed.instances.flatMap((one) => {
    const bytes = memory.measuredBytesOf(app.name, one);
    return bytes === undefined
      ? []
      : { service: one.service, bytes, readyMs: wallMs - memory.sinceMsOf(app.name, one) };
  });
  const young = measured.filter(({ readyMs }) => readyMs < startMs);

  const hasStarted = (name: string): boolean =>
    young.some(({ service, readyMs }) => service === name && readyMs >= startedMs);
  const hasStayedLow = (name: string, known: number): boolean => ageMs(`fallen ${name} ${known}`) >= fallenMs;
  const usedBytes = updated(placed.usedBytes, input, measured, hasStayedLow);
  const startBytes = updated(placed.startBytes, input, young, hasStarted);

  const isSame = usedBytes === placed.usedBytes && startBytes === placed.startBytes;
  return isSame ? placed : { ...placed, usedBytes, startBytes };
}

/** Returns `uses` itself if nothing changes. `mayFall` is called for a service that uses much less than is known. */
function updated(
  uses: Uses,
  { app }: UseInput,
  measured: readonly { readonly service: string; readonly bytes: number }[],
  mayFall: (service: string, knownBytes: number) => boolean,
): Uses {
  const names = new Set(app.releases.flatMap(({ services }) => services.map(({ name }) => name)));

  const entries = [...names].flatMap((name) => {
    const known = entryOf(uses ?? {}, name);
    const own = measured.filter(({ service }) => service === name);
    if (own.length === 0) return known === undefined ? [] : [[name, known] as const];

    const bytes = Math.max(...own.map((one) => one.bytes));
    const isValid = known !== undefined && bytes <= known;
    const hasFallen = isValid && bytes < fallenShare * known && mayFall(name, known);
    const rounded = Math.ceil((useMargin * bytes) / useStepBytes) * useStepBytes;
    return [[name, isValid && !hasFallen ? known : rounded] as const];
  });

  const next = Object.fromEntries(entries);
  return JSON.stringify(next) === JSON.stringify(uses ?? {}) ? uses : next;
}
