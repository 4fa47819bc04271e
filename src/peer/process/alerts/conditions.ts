import type { GivenSettings } from '../../../autopilot/index.ts';
import { type AppReport, type CertificateReport, type StatusReport, unavailableCells } from '../../../httpApi/index.ts';
import { backupWarning } from '../backups/backupStatus.ts';
import type { PeerServices } from '../operations/operation.ts';
import { withTimeLimit } from '../timeLimit.ts';
import { alertRecordsMsMax } from './limits.ts';

export type AlertKind = 'majority' | 'backup' | 'rollback' | 'database' | 'certificate';

/** A problem that needs a person. */
export interface Condition {
  readonly kind: AlertKind;
  /** The application, database or domain; empty for the whole system. */
  readonly subject: string;
  readonly text: string;
}

/** The current problems of the kinds that could be checked. Nothing is known about other kinds. */
export interface Observation {
  readonly kinds: readonly AlertKind[];
  readonly conditions: readonly Condition[];
}

/** `policy`: its values, if they could be read since the start. */
export function observeStatus(status: StatusReport, policy: GivenSettings | undefined): Observation {
  // The peer was too busy to report its state.
  if (status.cells.length === 0) return { kinds: [], conditions: [] };

  const conditions: Condition[] = [];
  const lost = unavailableCells(status);
  if (lost.length > 0) {
    const alive = new Set(status.peers.filter((peer) => peer.status === 'alive').map(({ name }) => name));
    const away = [...new Set(lost.flatMap(({ members }) => members))].filter((name) => !alive.has(name)).sort();
    const subject = lost.length === 1 ? 'A cell has lost its' : `${lost.length} cells have lost their`;
    const cause = away.length > 0 ? ` Peer ${status.self.name} cannot reach ${away.join(', ')}.` : '';
    conditions.push({ kind: 'majority', subject: '', text: `${subject} majority.${cause}` });
  }

  const backup = status.backups && backupWarning(status.backups);
  if (backup !== undefined) conditions.push({ kind: 'backup', subject: '', text: backup });

  // After a start it takes a moment, and a majority, to learn the state of the backups.
  const knowsBackups = status.backups !== undefined || (policy !== undefined && policy.backup === undefined);
  return { kinds: knowsBackups ? ['majority', 'backup'] : ['majority'], conditions };
}

export async function observeRecords({ apps }: Pick<PeerServices, 'apps'>): Promise<Observation> {
  const reading = Promise.all([apps.list(), apps.certificates.list(true)]);
  const [reports, certificates] = (await withTimeLimit(reading, alertRecordsMsMax)) ?? [];
  if (!reports?.ok || certificates === undefined) return { kinds: [], conditions: [] };
  return {
    kinds: ['rollback', 'database', 'certificate'],
    conditions: [...reports.value.flatMap(appConditions), ...certificates.flatMap(certificateConditions)],
  };
}

export function appConditions({ name, rollout, release, services, isStopped }: AppReport): Condition[] {
  if (isStopped) return [];

  const conditions: Condition[] = [];
  if (rollout?.phase === 'back' || rollout?.phase === 'failing') {
    const outcome = rollout.phase === 'back' ? `was rolled back to v${release}` : 'does not start';
    const text = `Release v${rollout.to} of ${name} ${outcome}: ${rollout.reason.replace(/\.$/, '')}.`;
    conditions.push({ kind: 'rollback', subject: name, text });
  }

  for (const { name: service, data } of services) {
    if (data?.state !== 'unavailable') continue;
    const subject = `${name}.${service}`;
    conditions.push({
      kind: 'database',
      subject,
      text: `The ${data.kind} ${subject} is unavailable: ${data.problem}.`,
    });
  }

  return conditions;
}

export function certificateConditions({ domain, problem, expiresMs }: CertificateReport): Condition[] {
  if (problem === undefined) return [];
  const [verb, expiry] =
    expiresMs === 0
      ? ['ordered', '']
      : ['renewed', ` It expires on ${new Date(expiresMs).toISOString().slice(0, 10)}.`];
  const text = `The certificate of ${domain} cannot be ${verb}: ${problem.replace(/\.$/, '')}.${expiry}`;
  return [{ kind: 'certificate', subject: domain, text }];
}
