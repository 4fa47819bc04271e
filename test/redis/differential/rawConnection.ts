import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** The bytes of a reply as Latin-1 text. An aggregate is its first line, followed by its items. */
export type RawReply = string | RawReply[];

const endOfReplies = '$14\r\nend-of-replies\r\n';
const filler = 'x\0\xff\r\n';

/** A connection that keeps the exact bytes of replies, in protocol 2 or 3. */
export class RawConnection {
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  static async open(port: number, protocol: number): Promise<RawConnection> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
    await once(socket, 'connect');
    const connection = new RawConnection(socket);
    await connection.pipeline([`HELLO ${protocol}`]);
    return connection;
  }

  /** Sends the lines of a `Family` in one write. */
  async pipeline(lines: readonly string[]): Promise<RawReply[]> {
    this.#socket.write([...lines, 'ECHO end-of-replies'].map(encodeLine).join(''), 'latin1');
    const chunks: string[] = [];
    let tail = '';
    for await (const chunk of this.#socket.iterator({ destroyOnReturn: false })) {
      chunks.push(chunk);
      tail = (tail + chunk).slice(-endOfReplies.length);
      if (tail === endOfReplies) return parseReplies(chunks.join('')).slice(0, -1);
    }
    throw new Error('the server closed the connection');
  }

  close(): void {
    this.#socket.destroy();
  }
}

function encodeLine(line: string): string {
  const words = line
    .trim()
    .split(/ +/)
    .map((word) => word.replaceAll('<sp>', ' ').replaceAll('<nl>', '\n'))
    .map((word) => word.replace(/<(\d+)>/, (_, length) => ''.padEnd(Number(length), filler)));
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

function parseReplies(text: string): RawReply[] {
  let at = 0;
  const next = (): RawReply => {
    const start = at;
    const type = text[start]!;
    at = text.indexOf('\r\n', start) + 2;

    const length = Number(text.slice(start + 1, at));
    if ('$='.includes(type) && length >= 0) at += length + 2;
    const head = text.slice(start, at);
    return '*~%'.includes(type) ? [head, ...Array.from({ length: type === '%' ? 2 * length : length }, next)] : head;
  };

  const replies: RawReply[] = [];
  while (at < text.length) replies.push(next());
  return replies;
}
