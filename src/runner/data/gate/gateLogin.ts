import type { Socket } from 'node:net';
import { loginBytesMax } from '../../limits.ts';
import { errorMessage, int32, message, parametersIn, requestCodes } from './wireMessages.ts';

/** The first request of a connection. `key`: that of the session whose statement is to be cancelled. */
export type Greeting =
  | { readonly kind: 'cancel'; readonly key: Buffer }
  | {
      readonly kind: 'login';
      readonly version: number;
      readonly parameters: Map<string, string>;
      readonly password: string;
    };

const askForPassword = message('R', int32(3));

/** Reads the startup message and the password. Returns undefined after it has closed an invalid connection. */
export async function readGreeting(client: Socket): Promise<Greeting | undefined> {
  let body = await readBody(client);
  // The gate listens only on loopback, so it offers no encryption. A client may ask for two kinds.
  for (let i = 0; i < 2 && isEncryptionRequest(body); i++) {
    client.write('N');
    body = await readBody(client);
  }

  if (body === undefined || body.length < 4) {
    client.destroy();
    return undefined;
  }

  const version = body.readUInt32BE();
  if (version === requestCodes.cancel) return { kind: 'cancel', key: body.subarray(4) };

  const parameters = version >>> 16 === 3 ? parametersIn(body.subarray(4)) : undefined;
  if (parameters === undefined) return refuse(client, '08P01', 'invalid startup message');

  client.write(askForPassword);
  const password = String(await readBytes(client, 1)) === 'p' ? await readBody(client) : undefined;
  if (password === undefined) {
    client.destroy();
    return undefined;
  }

  return { kind: 'login', version, parameters, password: password.toString('latin1').replace(/\0$/, '') };
}

/** `code`: the SQLSTATE. */
export function refuse(client: Socket, code: string, text: string): undefined {
  client.end(errorMessage('FATAL', code, text), () => client.destroy());
}

function isEncryptionRequest(body: Buffer | undefined): boolean {
  return body?.length === 4 && [requestCodes.tls, requestCodes.gss].some((code) => code === body.readUInt32BE());
}

/** Reads a length and that many bytes. */
async function readBody(client: Socket): Promise<Buffer | undefined> {
  const length = ((await readBytes(client, 4))?.readUInt32BE() ?? 0) - 4;
  return length > 0 && length <= loginBytesMax ? readBytes(client, length) : undefined;
}

/** Returns undefined if the connection ends before. Later bytes stay on the connection. */
function readBytes(client: Socket, count: number): Promise<Buffer | undefined> {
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
