import type { Socket } from 'node:net';
import { loginBytesMax } from '../limits.ts';
import { secured } from './gateTls.ts';
import { errorMessage, int32, message, parametersIn, requestCodes } from './wireMessages.ts';

/** The first request of a connection. `key`: that of the session whose statement is to be cancelled. */
export type Greeting = {
  /** The connection, with TLS if the client has requested it. */
  readonly client: Socket;
} & (
  | { readonly kind: 'cancel'; readonly key: Buffer }
  | {
      readonly kind: 'login';
      readonly version: number;
      readonly parameters: Map<string, string>;
      readonly password: string;
    }
);

export const askForPassword = message('R', int32(3));

/** Reads the startup message and the password. Returns undefined after it has closed an invalid connection. */
export async function readGreeting(socket: Socket, needsPassword = true): Promise<Greeting | undefined> {
  let client = socket;
  let body = await readBody(client);
  if (isRequest(body, requestCodes.gss)) {
    client.write('N');
    body = await readBody(client);
  }

  // Bytes that follow the request count as part of the handshake, never as a message.
  if (isRequest(body, requestCodes.tls) && !socket.destroyed) {
    socket.write('S');
    client = secured(socket);
    body = await readBody(client);
  }

  if (body === undefined || body.length < 4) {
    client.destroy();
    return undefined;
  }

  const version = body.readUInt32BE();
  if (version === requestCodes.cancel) return { kind: 'cancel', client, key: body.subarray(4) };

  const parameters = version >>> 16 === 3 ? parametersIn(body.subarray(4)) : undefined;
  if (parameters === undefined) return refuse(client, '08P01', 'invalid startup message');
  if (!needsPassword) return { kind: 'login', client, version, parameters, password: '' };

  client.write(askForPassword);
  const password = String(await readBytes(client, 1)) === 'p' ? await readBody(client) : undefined;
  if (password === undefined) {
    client.destroy();
    return undefined;
  }

  return { kind: 'login', client, version, parameters, password: password.toString('latin1').replace(/\0$/, '') };
}

/** `code`: the SQLSTATE. */
export function refuse(client: Socket, code: string, text: string): undefined {
  client.end(errorMessage('FATAL', code, text), () => client.destroy());
}

function isRequest(body: Buffer | undefined, code: number): boolean {
  return body?.length === 4 && body.readUInt32BE() === code;
}

/** Reads a length and that many bytes. */
async function readBody(client: Socket): Promise<Buffer | undefined> {
  const length = ((await readBytes(client, 4))?.readUInt32BE() ?? 0) - 4;
  return length > 0 && length <= loginBytesMax ? readBytes(client, length) : undefined;
}

/** Returns undefined if the connection ends before. Later bytes stay on the connection. */
export function readBytes(client: Socket, count: number): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const check = (): void => {
      const bytes = client.read(count) as Buffer | null;
      if (bytes === null && client.readable) return;
      client.off('readable', check).off('close', check);
      resolve(bytes?.length === count ? bytes : undefined);
    };
    client.on('readable', check).on('close', check);
    check();
  });
}
