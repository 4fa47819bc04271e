import { unreachable } from '../base/index.ts';
import { component, type Ref } from '../component/index.ts';
import { Durability, type JournalPosition } from './storage.ts';

/** A report of a disk to its peer. */
export type DiskReport =
  | { readonly kind: 'durable'; readonly upTo: JournalPosition }
  | { readonly kind: 'committed'; readonly ticket: number }
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'full'; readonly reason: string }
  | { readonly kind: 'resumed' };

/** A disk, as the durability component uses it. */
export interface ReportingDisk {
  listen(reports: Ref<DiskReport>): void;
  /** Makes this commit visible to reads. Called when the commit is reported to the peer. */
  reveal(ticket: number): void;
}

/** The component that provides the durability port, in the real and in the simulated world. */
export function durabilityOver(disk: ReportingDisk) {
  return component('durability', {
    provides: { durability: Durability },
    setup: (context) => {
      const { emit } = context.provides.durability;
      const hear = (report: DiskReport): void => {
        switch (report.kind) {
          case 'durable':
            emit.durable({ upTo: report.upTo });
            break;
          case 'committed':
            disk.reveal(report.ticket);
            emit.committed({ ticket: report.ticket });
            break;
          case 'failed':
            emit.failed({ reason: report.reason });
            break;
          case 'full':
            emit.full({ reason: report.reason });
            break;
          case 'resumed':
            emit.resumed();
            break;
          default:
            unreachable(report);
        }
      };
      disk.listen(context.ref(hear));
    },
  });
}
