import { type AppReport, type DataReport, isRollingOut } from '../../../management/httpApi/index.ts';
import { folderLagMsMax, minuteMs, secondMs } from '../limits.ts';
import type { RowContext } from '../observation.ts';
import { type Occurrence, type Row, row } from '../row.ts';
import { seconds } from '../words.ts';
import { running } from './apps.ts';
import { isExpected } from './peers.ts';

type Copy = DataReport['copies'][number];

export const dataRows: readonly Row[] = [
  row({
    id: 'database/APP.NAME',
    severity: 'critical',
    alert: { name: 'DatabaseUnavailable', afterMs: 20 * secondMs },
    isAwaited: true,
    when: 'a database or a kept folder accepts no clients',
    nextStep: 'See `selfman apps data`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(running(apps).filter((app) => !isFirstRollout(app))))
        if (data.state === 'unavailable') yield about(data, `is unavailable: ${data.problem}`);
    },
  }),
  row({
    id: 'database-starting/APP.NAME',
    severity: 'info',
    isAwaited: true,
    when: 'the database of a first release is being created',
    nextStep: 'Wait for it.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, services } of running(apps).filter(isFirstRollout))
        for (const { name, engine, data } of services)
          if (engine !== undefined && (data === undefined || data.state === 'unavailable'))
            yield { app, name, cause: `The database ${app}.${name} is being created` };
    },
  }),
  row({
    id: 'read-only/APP.NAME',
    severity: 'critical',
    alert: { name: 'DatabaseReadOnly', afterMs: 10 * secondMs },
    when: 'a database accepts only reads for lack of space',
    nextStep: 'Free some space on that disk.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.isReadOnly)
          yield about(data, `accepts only reads, because the disk of ${data.primary} is nearly full`);
    },
  }),
  row({
    id: 'database-damage/APP.NAME',
    severity: 'critical',
    alert: { name: 'DatabasePrimaryDamaged', afterMs: 10 * secondMs },
    when: 'the primary of a database has [lost pages that a standby has](databases.md#damaged-standbys)',
    nextStep:
      'Unless `loops.heal` is `act`, run `selfman apps promote APP.NAME PEER` with the peer of that standby. Check the disk of the damaged primary.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.lostPages)
          yield about(
            data,
            `has lost pages of its file ${data.lostPages.path} on ${data.primary}. The standby on ${data.lostPages.peer} has them`,
          );
    },
  }),
  row({
    id: 'convertible/APP.NAME',
    severity: 'info',
    when: 'a folder is copied file by file, although its peers can mount replicated volumes',
    nextStep: 'Run `selfman apps convert APP.NAME`. The service stops while its files are copied.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.isConvertible && !data.isConverting)
          yield about(data, 'is no replicated volume yet, so it does not fail over');
    },
  }),
  row({
    id: 'connections/APP.NAME',
    severity: 'critical',
    alert: { name: 'DatabaseConnectionsUsed', afterMs: 20 * secondMs },
    when: 'all connections of a database are in use',
    nextStep: 'Make the pools of its clients smaller. `selfman apps restart APP` closes their connections.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.isCrowded) yield about(data, 'refuses new clients, because all its connections are in use');
    },
  }),
  row({
    id: 'database-risk/APP.NAME',
    severity: 'warning',
    alert: { name: 'DatabaseAtRisk', afterMs: 20 * secondMs },
    when: 'a role or a database commits without its standby, there is a tablespace, `wal_level=logical` is ignored, or an index cannot be rebuilt',
    nextStep: 'Remove the cause with SQL. For an index, then run `selfman apps restart APP`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps)) if (data.risk !== undefined) yield about(data, `is at risk: ${data.risk}`);
    },
  }),
  row({
    id: 'data-copies/APP.NAME',
    severity: 'warning',
    alert: { name: 'DataCopiesMissing', afterMs: 5 * minuteMs },
    isAwaited: true,
    when: `a database or a folder has fewer copies than the peers can hold. A copy of a folder counts up to a lag of ${seconds(folderLagMsMax)}`,
    nextStep: 'Stop no other peer meanwhile. `selfman apps data` shows each copy.',
    source: 'apps',
    *find(apps, context) {
      for (const data of dataOf(apps)) {
        const lack = lackOf(data, context);
        if (lack !== undefined) yield about(data, `does not have all its copies: ${lack}`);
      }
    },
  }),
  row({
    id: 'discarded-files/APP.NAME',
    severity: 'warning',
    alert: { name: 'FilesDiscarded', afterMs: 10 * secondMs },
    when: 'within the last hour, a peer had no room to preserve the files that the failover of a folder has replaced',
    nextStep: 'Free some space on that disk. `selfman why APP` names the writes that may be lost.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.discardedOn !== undefined)
          yield about(data, `had a failover, and ${data.discardedOn} had no room to preserve its own files`);
    },
  }),
  row({
    id: 'single-copy/APP.NAME',
    severity: 'warning',
    alert: { name: 'SingleCopy', afterMs: 5 * minuteMs },
    when: 'there are several machines, but only one can hold a database or a folder',
    nextStep: 'Give other peers enough disk space, and for a database the same version of PostgreSQL.',
    source: 'apps',
    *find(apps, context) {
      if (!hasSeveralMachines(context)) return;

      for (const data of dataOf(apps))
        if (data.state === 'exposed' && !data.isPinned && lackOf(data, context) === undefined)
          yield about(data, `has its only copy on ${data.primary}`);
    },
  }),
  row({
    id: 'image/APP.NAME',
    severity: 'warning',
    alert: { name: 'ImageCopiesMissing', afterMs: 5 * minuteMs },
    when: 'there are several machines, but fewer than two have the image of a service',
    nextStep: 'Give other peers root, disk space and the programs for containers. Their logs name other causes.',
    source: 'apps',
    *find(apps, context) {
      if (!hasSeveralMachines(context)) return;

      for (const { name: app, services } of running(apps).filter((one) => !isRollingOut(one)))
        for (const { name, imageOn } of services) {
          if (imageOn === undefined || imageOn.length > 1) continue;

          const holder = imageOn.length === 0 ? 'No running peer' : `Only ${imageOn[0]}`;
          yield { app, name, cause: `${holder} has the image of ${app}.${name}` };
        }
    },
  }),
  row({
    id: 'pinned/APP.NAME',
    severity: 'info',
    when: 'a copied folder of a container has a database such as MariaDB, so it [stays on its peer](copied-folders.md#pinned-folders)',
    nextStep: 'Keep regular backups of it.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.isPinned)
          yield about(data, `has the files of ${data.engine}, and does not survive a failure of ${data.primary}`);
    },
  }),
  row({
    id: 'unsafe-copies/APP.NAME',
    severity: 'warning',
    alert: { name: 'UnsafeCopies', afterMs: 5 * minuteMs },
    when: 'the copied folder of a process has a database such as MariaDB, whose files cannot be copied while it runs',
    nextStep: 'Run that database from an image, or use `store: postgres`.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps))
        if (data.engine !== undefined && !data.isPinned)
          yield about(data, `has the files of ${data.engine}, which may be damaged after a failover`);
    },
  }),
];

/** Returns the databases and folders. Those of a stopped application keep their copies and backups. */
export function dataOf(apps: readonly AppReport[]): readonly DataReport[] {
  const all = apps.flatMap(({ services }) => services.flatMap(({ data }) => data ?? []));

  // Services may share a folder.
  return [...new Map(all.map((data) => [`${data.kind} ${data.app}.${data.service}`, data])).values()];
}

/** Returns the copies that keep up with the primary. */
export function currentCopies({ kind, copies, isAsleep }: DataReport): readonly Copy[] {
  if (kind === 'database') return copies.filter(({ state }) => state === (isAsleep ? 'stopped' : 'following'));

  // The copy of a folder is stopped when it has everything, and no instance writes.
  return copies.filter(({ state, lag = 0 }) => state === 'stopped' || (state === 'following' && lag <= folderLagMsMax));
}

/** Whether data has a problem although its state is `ok`, which only says that another copy could take over. */
export function isDegraded(data: DataReport): boolean {
  const present = data.copies.filter(({ state }) => state !== 'absent');
  return data.state === 'ok' && (data.problem !== '' || currentCopies(data).length < present.length);
}

export function about({ app, service, kind }: DataReport, predicate: string): Occurrence {
  return { app, name: service, cause: `The ${kind} ${app}.${service} ${predicate}` };
}

function hasSeveralMachines({ status }: RowContext): boolean {
  const holders = status.peers.filter((peer) => isExpected(peer) && !peer.isWithoutData);
  return new Set(holders.map(({ program }) => program)).size > 1;
}

function isFirstRollout(app: AppReport): boolean {
  return app.release === 0 && isRollingOut(app);
}

/** Returns why a copy is missing; undefined if the system cannot have more. */
function lackOf(data: DataReport, { status }: RowContext): string | undefined {
  const current = currentCopies(data);
  const mayReturn = ({ peer }: Copy): boolean => status.peers.some((one) => one.name === peer && isExpected(one));

  const lacking = data.copies.find((copy) => !current.includes(copy) && (copy.state !== 'absent' || mayReturn(copy)));
  if (lacking !== undefined) return copyText(lacking, data);
  if ((data.spareCopies ?? 0) > 0) return 'another one is due';
  return data.state === 'exposed' && current.length > 0 ? data.problem : undefined;
}

function copyText({ peer, state, lag = 0 }: Copy, { problem }: DataReport): string {
  const texts: Readonly<Record<Copy['state'], string>> = {
    absent: `${peer} does not answer`,
    failed: problem,
    following: `the copy on ${peer} is ${seconds(lag)} old`,
    copying: `the copy on ${peer} is being made`,
    behind: `the copy on ${peer} does not follow`,
    stopped: `the copy on ${peer} does not run`,
  };
  return texts[state];
}
