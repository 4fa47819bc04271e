import { obstacleTo } from '../containers/requirements.ts';
import { missingExtensions, type PostgresOptions } from '../service/index.ts';
import type { DataSpec } from './dataOrder.ts';
import type { MachineData } from './dataRecords.ts';
import { copiesWanted, dataPeersKnownMs, versionsKnownMs } from './limits.ts';

/** A version of PostgreSQL on one architecture, and the peers that have it. */
export interface Build<Host> {
  readonly major: number;
  readonly architecture: string;
  readonly able: readonly Host[];
}

/** Returns the highest version that most peers have; undefined if none has one that meets the options. */
export function commonBuildOf<Host extends MachineData>(
  hosts: readonly Host[],
  options: PostgresOptions = {},
): Build<Host> | undefined {
  const { version, extensions } = options;
  const has = (host: Host, major: number): boolean =>
    majorsOn(host, options).includes(major) && missingExtensions(host, major, extensions).length === 0;

  const builds = hosts.flatMap((one) =>
    majorsOn(one, options).map((major) => ({
      major,
      architecture: one.architecture,
      able: hosts.filter((host) => host.architecture === one.architecture && has(host, major)),
    })),
  );

  const fitting = builds.filter(({ major, able }) => major === (version ?? major) && able.length > 0);
  return fitting.sort((a, b) => b.able.length - a.able.length || b.major - a.major)[0];
}

function majorsOn(
  { majors, containers }: MachineData,
  { version, imageArchitecture }: PostgresOptions,
): readonly number[] {
  if (imageArchitecture === undefined) return majors;

  return containers?.architecture === imageArchitecture && obstacleTo({}, containers) === undefined ? [version!] : [];
}

/** Returns how long new data waits for missing reports. `hosts`: the peers that have reported. */
export function reportWaitMsFor(
  kind: DataSpec['kind'],
  hosts: readonly MachineData[],
  options?: PostgresOptions,
): number {
  const isUndecided = kind === 'database' && (commonBuildOf(hosts, options)?.able.length ?? 0) < copiesWanted;
  return isUndecided ? versionsKnownMs : dataPeersKnownMs;
}
