import type { DataSpec } from './dataOrder.ts';
import type { MachineData } from './dataRecords.ts';
import { copiesWanted, dataPeersKnownMs, versionsKnownMs } from './limits.ts';

/** A version of PostgreSQL on one architecture, and the peers that have it. */
export interface Build<Host> {
  readonly major: number;
  readonly architecture: string;
  readonly able: readonly Host[];
}

/** Returns the highest version that most peers have; undefined if none has PostgreSQL. */
export function commonBuildOf<Host extends MachineData>(hosts: readonly Host[]): Build<Host> | undefined {
  const builds = hosts.flatMap(({ majors, architecture }) =>
    majors.map((major) => ({
      major,
      architecture,
      able: hosts.filter((host) => host.architecture === architecture && host.majors.includes(major)),
    })),
  );
  return builds.sort((a, b) => b.able.length - a.able.length || b.major - a.major)[0];
}

/** Returns how long new data waits for missing reports. `hosts`: the peers that have reported. */
export function reportWaitMsFor(kind: DataSpec['kind'], hosts: readonly MachineData[]): number {
  const isUndecided = kind === 'database' && (commonBuildOf(hosts)?.able.length ?? 0) < copiesWanted;
  return isUndecided ? versionsKnownMs : dataPeersKnownMs;
}
