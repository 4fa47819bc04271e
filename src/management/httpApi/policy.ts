/** Maximum size of the document of a policy. */
export const policyBytesMax = 64 * 1024;

/** The response to `GET /policy`. */
export interface PolicyReport {
  /** Counts the changes of the policy; 0 if none was set yet. */
  readonly version: number;
  /** The document as its author wrote it. It is masked for a user who may not set the policy. */
  readonly text: string;
  /** When it was set, in milliseconds since 1970, and the peer that stored it. */
  readonly atMs: number;
  readonly by: string;
  /** All settings, as they hold at the peer that answers. */
  readonly settings: readonly SettingReport[];
}

export interface SettingReport {
  /** Its place in the document, such as `goals.cpu`. */
  readonly name: string;
  /** The value as a document writes it, such as `70%`; `none` if there is none. */
  readonly value: string;
  /** The policy, an option of this peer, or neither. */
  readonly from: 'policy' | 'option' | 'default';
}
