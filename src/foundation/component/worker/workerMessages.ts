/** Messages to and from a worker, besides the events. */
export type WorkerControl =
  | { readonly kind: 'start' | 'stop' }
  /** `work`: there are events in the ring buffer. `room`: there is space in the other one. */
  | { readonly kind: 'work' | 'room' }
  /** The component failed, and the failure escalated to the root of the worker's system. */
  | { readonly kind: 'fault'; readonly path: string; readonly event: string; readonly message: string };

/** The data that a worker is started with. */
export interface WorkerInit {
  readonly module: string;
  readonly name: string;
  readonly init: unknown;
  readonly hears: SharedArrayBuffer;
  readonly says: SharedArrayBuffer;
}
