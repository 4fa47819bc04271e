import { type Bytes, unreachable } from '../base/index.ts';
import { component, type Ref } from '../component/index.ts';
import { type ConnectionId, Listener } from './listener.ts';

/** An event on a client's stream. */
export type StreamReport =
  | { readonly kind: 'opened'; readonly connection: ConnectionId; readonly remote: string }
  | { readonly kind: 'data'; readonly connection: ConnectionId; readonly bytes: Bytes }
  | { readonly kind: 'congested'; readonly connection: ConnectionId; readonly waitingBytes: number }
  | { readonly kind: 'drained'; readonly connection: ConnectionId }
  | { readonly kind: 'ended'; readonly connection: ConnectionId }
  | { readonly kind: 'closed'; readonly connection: ConnectionId };

/** The client streams of a world, as the listener component uses them. Calls for a closed connection do nothing. */
export interface ClientStreams {
  listen(reports: Ref<StreamReport>): void;
  write(connection: ConnectionId, bytes: Bytes): void;
  /** A chunk of this stream was handled. The number of bytes received but not yet handled is limited. */
  taken(connection: ConnectionId, bytes: number): void;
  close(connection: ConnectionId): void;
  pause(connection: ConnectionId): void;
  resume(connection: ConnectionId): void;
}

/** The component that provides the listener port, in the real and in the simulated world. */
export function listenerOver(streams: ClientStreams) {
  return component('listener', {
    provides: { listener: Listener },
    setup: (context) => {
      const { on, emit } = context.provides.listener;
      on.write(({ connection, bytes }) => streams.write(connection, bytes));
      on.close(({ connection }) => streams.close(connection));
      on.pause(({ connection }) => streams.pause(connection));
      on.resume(({ connection }) => streams.resume(connection));

      const hear = (report: StreamReport): void => {
        switch (report.kind) {
          case 'opened':
            emit.opened(report);
            break;
          case 'data':
            streams.taken(report.connection, report.bytes.length);
            emit.data(report);
            break;
          case 'congested':
            emit.congested(report);
            break;
          case 'drained':
            emit.drained(report);
            break;
          case 'ended':
            emit.ended(report);
            break;
          case 'closed':
            emit.closed(report);
            break;
          default:
            unreachable(report);
        }
      };

      streams.listen(context.ref(hear));
    },
  });
}
