/** Maximum number of unconfirmed events on the way to another peer. The sending component waits when it is reached. */
export const windowItems = 1024;
/** Maximum size of an event to another peer. */
export const itemBytesMax = 1_048_576;
/** Maximum size of a message, unless a single event is larger. */
export const messageBytesGoal = 262_144;
/** Interval at which connections are checked. */
export const tickMs = 100;
/** Time without a confirmation after which events are sent again. */
export const resendMs = 200;
/** Interval of heartbeats on an idle connection. */
export const beatMs = 1000;
/** Time without any message after which the other peer counts as lost. */
export const silenceMs = 10_000;
/** Maximum number of components that this peer hosts for others. */
export const guestsMax = 4096;
/** Maximum number of references given to the other peer over one connection. */
export const referencesMax = 16_384;
