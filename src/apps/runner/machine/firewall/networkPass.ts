import type { ProcessGroup } from '../processGroup.ts';

/** The permission of one task to reach some ports of its machine. */
export interface NetworkPass {
  /** Only if the task is offline: the group is killed if the rules are lost, or the pass ends. */
  bind?(group: ProcessGroup): void;
  end(): void;
}
