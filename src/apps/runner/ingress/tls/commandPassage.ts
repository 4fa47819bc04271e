import type { Socket } from 'node:net';
import { dialLocalPort, type LocalAddress, splice } from '../../links/index.ts';
import { clientNameOf } from '../overload/clientName.ts';

/** The sender of a command. `network`: the name under which its address is limited. */
export interface CommandClient {
  readonly host: string;
  readonly network: string;
}

/** Passes the TLS connection of a command to the peer unread, or closes it if that serves none here. */
export function passCommand(client: Socket, peer: LocalAddress | undefined): void {
  const host = client.remoteAddress ?? '';
  const link = peer && dialLocalPort<CommandClient>(peer, { host, network: clientNameOf(host) });

  void splice(client, Promise.resolve(link));
}
