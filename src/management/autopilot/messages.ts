import { f64, type Infer, oneOf, text, u32, union, variant } from '../../foundation/base/index.ts';
import { protocol } from '../../foundation/world/index.ts';

/** Messages between the loops of two peers. */
export const autopilotMessage = union({
  /**
   * Asks a peer to take over the leadership of a cell (`lead`) or a replica of it (`move`). `load`: its cost for the
   * sender, in shares of a core. `known`: the load of the receiver as the sender knows it.
   */
  ask: variant(1, { token: u32, what: text, cell: text, load: f64, known: f64 }),
  /** `reason` is empty if the peer agrees. */
  answer: variant(2, { token: u32, reason: text }),
  /** The sender stops on purpose, or has found damaged data on its disk. From `levelFor.quarantine` on. */
  notice: variant(3, { event: oneOf(['stopping', 'damage']) }),
});
export type AutopilotMessage = Infer<typeof autopilotMessage>;

export const autopilotProtocol = protocol('autopilot', 16, autopilotMessage);
