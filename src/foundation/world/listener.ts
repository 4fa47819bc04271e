import type { Bytes } from '../base/index.ts';
import { event, port } from '../component/index.ts';

/** The number of a client's connection. Numbers are not reused within a run. */
export type ConnectionId = number;

/**
 * Byte streams of clients. Chunks arrive in order and are valid only until the handler returns: copy bytes to keep
 * them.
 */
export const Listener = port('listener', {
  requests: {
    write: event<{ readonly connection: ConnectionId; readonly bytes: Bytes }>(),
    /** Closes the connection after everything written before has been sent. */
    close: event<{ readonly connection: ConnectionId }>(),
    /** Back-pressure: no data comes from a paused connection until it is resumed. */
    pause: event<{ readonly connection: ConnectionId }>(),
    resume: event<{ readonly connection: ConnectionId }>(),
  },
  indications: {
    opened: event<{ readonly connection: ConnectionId; readonly remote: string }>(),
    data: event<{ readonly connection: ConnectionId; readonly bytes: Bytes }>(),
    /** More than `outputHighBytes` waits to be sent to this client. Do not write more until `drained`. */
    congested: event<{ readonly connection: ConnectionId; readonly waitingBytes: number }>(),
    drained: event<{ readonly connection: ConnectionId }>(),
    /** The client has closed its sending side and may still read. Close the connection after the last answer. */
    ended: event<{ readonly connection: ConnectionId }>(),
    closed: event<{ readonly connection: ConnectionId }>(),
  },
});
