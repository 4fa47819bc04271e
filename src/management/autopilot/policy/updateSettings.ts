import { entriesOfList } from './dnsSettings.ts';
import { type Authority, authorities, type Reach, reaches, type Settings } from './settings.ts';

/** The policy for the images of one application. */
export interface UpdateSettings {
  readonly mode: Authority;
  readonly reach: Reach;
  readonly waitMs: number;
}

const unitsMs = { h: 3_600_000, d: 86_400_000 } as const;

/** Returns the setting that the value of an exception changes; undefined if it is invalid. */
export function updateExceptionOf(value: string): Partial<UpdateSettings> | undefined {
  if (authorities.some((one) => one === value)) return { mode: value as Authority };
  if (reaches.some((one) => one === value)) return { reach: value as Reach };

  const [, count, unit] = /^(\d{1,4})([hd])$/.exec(value) ?? [];
  return count === undefined ? undefined : { waitMs: Number(count) * unitsMs[unit as keyof typeof unitsMs] };
}

export function updateSettingsOf(settings: Settings, app: string): UpdateSettings {
  const { updateMode: mode, updateReach: reach, updateWaitMs: waitMs, updateExceptions } = settings;
  const own = entriesOfList(updateExceptions).filter((entry) => entry.startsWith(`${app}=`));

  return Object.assign({ mode, reach, waitMs }, ...own.map((entry) => updateExceptionOf(entry.slice(app.length + 1))));
}
