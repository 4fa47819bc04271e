import { type Infer, record, text, union, variant } from '../../foundation/base/index.ts';
import { coordinatorOrder, coordinatorRequest } from '../swarm/index.ts';

/** The messages of a hub to the coordinator. */
export const hubEvent = union({
  request: variant(1, { viewer: text, site: text, request: coordinatorRequest }),
  left: variant(2, { viewer: text }),
});
export type HubEvent = Infer<typeof hubEvent>;

/** A message of the coordinator that a hub passes to a viewer. */
export const hubOrder = record({ viewer: text, order: coordinatorOrder });
export type HubOrder = Infer<typeof hubOrder>;
