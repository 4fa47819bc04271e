import { similarTo } from '../../../../management/autopilot/document/index.ts';

/** The values of a setting, in the notation of PostgreSQL. `allowed` describes them. */
interface Values {
  readonly allowed: string;
  accepts(text: string): boolean;
}

const kilobytesPerUnit = new Map([
  ['kB', 1],
  ['MB', 2 ** 10],
  ['GB', 2 ** 20],
]);
const msPerUnit = new Map([
  ['ms', 1],
  ['s', 1_000],
  ['min', 60_000],
  ['h', 3_600_000],
]);

/** Not a number without one of the units. */
function amountIn(text: string, units: ReadonlyMap<string, number>): number {
  const [, count, unit = ''] = /^([1-9]\d{0,8}) ?([a-zA-Z]+)$/.exec(text) ?? [];
  return Number(count) * (units.get(unit) ?? Number.NaN);
}

function isWithin(value: number, min: number, max: number): boolean {
  return value >= min && value <= max;
}

const size: Values = {
  allowed: 'a size from 1MB to 1024GB, in kB, MB or GB',
  accepts: (text) => isWithin(amountIn(text, kilobytesPerUnit), 2 ** 10, 2 ** 30),
};
const time: Values = {
  allowed: '0, or a time up to 24h, in ms, s, min or h',
  accepts: (text) => text === '0' || isWithin(amountIn(text, msPerUnit), 1, 86_400_000),
};
const factor: Values = {
  allowed: 'a number from 0 to 100',
  accepts: (text) => /^\d{1,3}(\.\d{1,6})?$/.test(text) && Number(text) <= 100,
};
const toggle: Values = { allowed: 'on or off', accepts: (text) => /^(on|off|true|false)$/.test(text) };

function count(min: number, max: number): Values {
  return {
    allowed: `a whole number from ${min} to ${max}`,
    accepts: (text) => /^(0|[1-9]\d{0,8})$/.test(text) && isWithin(Number(text), min, max),
  };
}

/** None of these needs a restart, names a file or a program, or concerns durability or replication. */
const settings = new Map(
  Object.entries({
    autovacuum_analyze_scale_factor: factor,
    autovacuum_vacuum_cost_limit: count(1, 10_000),
    autovacuum_vacuum_scale_factor: factor,
    default_statistics_target: count(1, 10_000),
    effective_cache_size: size,
    idle_in_transaction_session_timeout: time,
    jit: toggle,
    lock_timeout: time,
    log_lock_waits: toggle,
    log_min_duration_statement: time,
    maintenance_work_mem: size,
    max_parallel_workers_per_gather: count(0, 8),
    random_page_cost: factor,
    statement_timeout: time,
    temp_file_limit: size,
    track_io_timing: toggle,
    work_mem: size,
  }),
);

/** Returns why an application may not make a setting; undefined if it may. */
export function settingProblem(name: string, text: string): string | undefined {
  const values = settings.get(name);
  if (values !== undefined) return values.accepts(text) ? undefined : `For ${name}, use ${values.allowed}.`;
  if (name === 'shared_buffers') return 'shared_buffers is a quarter of memory. Set that instead.';

  const names = [...settings.keys()];
  const similar = similarTo(
    name,
    names.map((one) => [one, one] as const),
  );
  return `${name} cannot be set. ${similar === undefined ? `These can: ${names.join(', ')}.` : `Did you mean ${similar}?`}`;
}
