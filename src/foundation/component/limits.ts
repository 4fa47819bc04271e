/**
 * Maximum number of waiting events in one system. More means that handlers trigger each other endlessly, which is a
 * bug.
 */
export const readyEventsMax = 4_194_304;
/** Maximum number of events kept for a passive component. Further ones are dropped and counted. */
export const parkedEventsMax = 65_536;
/** Maximum number of events that a channel keeps while it is held or unplugged. One more is a fault of the sender. */
export const heldEventsMax = 65_536;
/** Maximum duration of a turn before the platform can handle its own events. */
export const turnMs = 8;
/** Number of events handled between two checks of the clock. */
export const eventsPerCheck = 256;
/**
 * Maximum number of nodes that an external path may visit: a minimum, and a number for each component. The system
 * handles no events during a search.
 */
export const searchedNodesMin = 100_000;
export const searchesMax = 20;
/** Number of reconfigurations kept in the log. */
export const chronicleEntriesMax = 256;
/** Default time for draining components before a reconfiguration. */
export const defaultDrainMs = 1000;
/** Time that a rollout waits for a system's answer before it asks again. */
export const siteRetryMs = 500;
/** Number of attempts before a rollout considers a system unreachable. */
export const siteTriesMax = 10;
/** Default maximum of open questions of one `ask`. */
export const openAsksMax = 65_536;
