import type { GivenSettings } from './flatSettings.ts';

/** The policy of a system, as it is stored. */
export interface PolicyRecord {
  /** Counts the changes, from 1. */
  readonly version: number;
  /** The document as its author wrote it. */
  readonly text: string;
  /** The values that the document sets. */
  readonly values: GivenSettings;
  /** When it was set, in milliseconds since 1970. */
  readonly atMs: number;
  /** The name of the peer that stored it. */
  readonly by: string;
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    policy: PolicyRecord;
  }
}
