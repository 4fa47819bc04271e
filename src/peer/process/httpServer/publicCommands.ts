import type { Socket } from 'node:net';
import { type CommandClient, type LocalAddress, LocalPort } from '../../../apps/runner/index.ts';
import { type PeerCredential, SecureAcceptor } from '../../../foundation/security/index.ts';
import { type PublicClient, setOrigin } from '../http/index.ts';
import { PublicClients } from './publicClients.ts';

/** Takes the TLS connections that the ingress passes on to the HTTP interface, while the policy wants that. */
export class PublicCommands {
  readonly #port = new LocalPort<CommandClient>((tcp, note) => this.#accept(tcp, note));
  readonly #clients = new PublicClients();
  /** By the port from which the ingress has connected. */
  readonly #connected = new Map<number | undefined, PublicClient>();
  readonly #acceptor: SecureAcceptor;

  constructor(credential: PeerCredential, serve: (socket: Socket) => void) {
    const onSecured = (socket: Socket): void => {
      const client = this.#connected.get(socket.remotePort);
      if (client === undefined) {
        socket.destroy();
        return;
      }

      setOrigin(socket, client);
      serve(socket);
    };

    this.#acceptor = new SecureAcceptor(credential, false, onSecured, () => undefined);
  }

  open(): Promise<LocalAddress> {
    return this.#port.open();
  }

  close(): void {
    this.#port.close();
  }

  #accept(tcp: Socket, note: CommandClient): void {
    const { remotePort } = tcp;
    const client = remotePort === undefined ? undefined : this.#clients.admit(note);
    if (client === undefined) {
      tcp.destroy();
      return;
    }

    this.#connected.set(remotePort, client);
    tcp.once('close', () => {
      if (this.#connected.get(remotePort) === client) this.#connected.delete(remotePort);
      client.onClose();
    });

    this.#acceptor.accept(tcp);
  }
}
