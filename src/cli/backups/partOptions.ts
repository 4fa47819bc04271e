import { Option } from 'commander';
import { type WithoutPointFlag, withoutPointOption } from '../core/withoutPoint.ts';

/** The values of `partOptions`. */
export interface PartFlags extends WithoutPointFlag {
  readonly database?: string;
  readonly folder?: string;
  readonly store?: string;
  readonly component?: string;
  readonly at?: string;
  readonly snapshot?: string;
  readonly takeOver?: boolean;
  readonly as?: string;
  readonly to?: string;
}

/** The options that restore one database, kept folder, store or component, for `backups restore` and `restore`. */
export function partOptions(): Option[] {
  return [
    new Option('--database <app.service>', 'restore this PostgreSQL database from its backups; takes no file'),
    new Option('--folder <app.service>', 'restore the volumes or the kept folder of this service; takes no file'),
    new Option('--store <app.service>', 'restore this Redis store to a time; local: the keys of no application'),
    new Option('--component <type/name>', 'with --store: restore only the state of this callable component'),
    new Option('--at <time>', 'the time in UTC, such as 2026-12-22T13:00Z, or 10m for ten minutes ago'),
    new Option('--snapshot <id>', 'take this backup of the database or folder, even if another system wrote it'),
    new Option(
      '--take-over',
      'the original is gone. With the recovery file: start its applications, and continue its backups, alerts and certificate. With --snapshot: keep the subscriptions and jobs of PostgreSQL',
    ),
    new Option('--as <name>', 'restore into this other APP.SERVICE or TYPE/NAME, and leave the original as it is'),
    new Option('--to <directory>', 'restore the database or folder into a new directory on this machine'),
    new Option(...withoutPointOption),
  ];
}
