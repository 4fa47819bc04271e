import { attribute, type OwnAttributes, wholeNumber } from '../../foundation/component/index.ts';
import type { GovernedSettings } from './cellStatus.ts';
import { checkpointBytes, checkpointBytesMin, memberDeadMs, memberDeadMsMin } from './limits.ts';
import type { CellPolicy } from './replicaContext.ts';

/** The settings that an operator can change while the cells run. */
export const policyAttributes = {
  memberDeadMs: attribute(wholeNumber({ min: memberDeadMsMin }), memberDeadMs),
  checkpointBytes: attribute(wholeNumber({ min: checkpointBytesMin }), checkpointBytes),
};

/** The settings of all cells of a peer, which may change while they run. */
export class LivePolicy implements CellPolicy {
  readonly #attributes: OwnAttributes<typeof policyAttributes>;
  readonly reads: CellPolicy['reads'];
  readonly replicas: number;
  scrubEveryMs: number | undefined;
  #governedDeadMs: number;

  constructor(attributes: OwnAttributes<typeof policyAttributes>, policy: CellPolicy) {
    this.#attributes = attributes;
    this.reads = policy.reads;
    this.replicas = policy.replicas;
    this.scrubEveryMs = policy.scrubEveryMs;
    this.#governedDeadMs = policy.memberDeadMs;
    attributes.memberDeadMs = policy.memberDeadMs;
    attributes.checkpointBytes = policy.checkpointBytes;
  }

  get memberDeadMs(): number {
    return this.#attributes.memberDeadMs;
  }

  get checkpointBytes(): number {
    return this.#attributes.checkpointBytes;
  }

  /** Applies what the policy of the system decides. A value that an operator has set here stays until that changes. */
  govern({ memberDeadMs, scrubEveryMs }: GovernedSettings): void {
    this.scrubEveryMs = scrubEveryMs;
    if (memberDeadMs === this.#governedDeadMs) return;

    this.#governedDeadMs = memberDeadMs;
    this.#attributes.memberDeadMs = memberDeadMs;
  }
}
