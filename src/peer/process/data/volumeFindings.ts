import { pointBytesOf, type Volume, type VolumeState } from '../../../apps/hosting/index.ts';
import { type DataReport, size } from '../../../management/httpApi/index.ts';
import type { DataSnapshot } from './dataReports.ts';

type Findings = Pick<DataReport, 'fullReason' | 'usage' | 'slowPeers' | 'incident' | 'defect' | 'pointBytes'>;

const defectTexts = {
  rejected: 'has a damaged file system',
  deleted: 'was deleted, and lasts only while that peer runs',
};

/** Returns what the copies of a volume report about space, speed and damage. */
export function findingsOf({ id, primary, copies }: Volume, hosts: DataSnapshot['hosts']): Findings {
  const own = hosts.get(primary)?.volumes?.[id];
  const all = copies.map((peer) => ({ peer, ...hosts.get(peer)?.volumes?.[id] }));

  const slow = all.filter(({ peer, role = 'failed' }) => role !== 'failed' && own?.slowPeers?.includes(peer));
  const damaged = all.find(({ incident }) => incident);
  const defective = all.find(({ defect }) => defect);

  const pointBytes = own === undefined ? 0 : pointBytesOf(own);

  return {
    ...(own?.isFull && { fullReason: fullReasonOf(own, primary) }),
    ...(own?.figures.usage && { usage: own.figures.usage }),
    ...(pointBytes > 0 && { pointBytes }),
    ...(slow.length > 0 && { slowPeers: slow.map(({ peer }) => peer) }),
    ...(damaged && { incident: `on ${damaged.peer}, ${damaged.incident}` }),
    ...(defective?.defect && { defect: `the copy on ${defective.peer} ${defectTexts[defective.defect]}` }),
  };
}

function fullReasonOf({ shortage = 'disk', figures }: VolumeState, primary: string): string {
  const reasons = {
    disk: `the disk of ${primary} is nearly full`,
    limit: `it has reached its keep_limit of ${size(figures.usage?.limitBytes ?? 0)}`,
    size: 'its file system is full',
    inodes: 'it has no inodes left',
  };

  return reasons[shortage];
}
