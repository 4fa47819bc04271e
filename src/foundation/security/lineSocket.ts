import type { Socket } from 'node:net';

/** Reads the next line. Undefined if it is too long, on timeout, or if the connection ends. */
export function readLine(socket: Socket, bytesMax: number, waitMsMax: number): Promise<string | undefined> {
  if (socket.destroyed) return Promise.resolve(undefined);

  return new Promise((resolve) => {
    let text = '';
    const end = (line: string | undefined): void => {
      clearTimeout(late);
      socket.off('data', take).off('close', stop);
      resolve(line);
    };

    const take = (chunk: Buffer): void => {
      text += chunk.toString('latin1');
      const at = text.indexOf('\n');
      if (at >= 0) end(Buffer.from(text.slice(0, at), 'latin1').toString());
      else if (text.length > bytesMax) end(undefined);
    };

    const stop = (): void => end(undefined);
    const late = setTimeout(stop, waitMsMax);
    socket.on('data', take).on('close', stop);
  });
}
