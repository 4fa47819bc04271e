/** The messages of PostgreSQL's protocol, version 3, that the gate reads and writes. */

/** The codes with which the first message of a connection may begin instead of a version. */
export const requestCodes = { cancel: 80_877_102, tls: 80_877_103, gss: 80_877_104 } as const;

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Returns a message. Texts get their final zero byte. The first message of a connection has an empty type. */
export function message(type: string, ...parts: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(`${part}\0`) : part)));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

/** `code`: the SQLSTATE. */
export function errorMessage(severity: 'ERROR' | 'FATAL', code: string, text: string): Buffer {
  return message('E', `S${severity}`, `V${severity}`, `C${code}`, `M${text}`, '');
}

/** Returns a field of an error or a notice, such as `C` for its code. */
export function fieldOf(body: Buffer, field: string): string {
  const fields = body.toString('latin1').split('\0');
  return fields.find((one) => one.startsWith(field))?.slice(1) ?? '';
}

/** Returns the parameters of a startup message without its version, in `latin1`. Undefined if it is invalid. */
export function parametersIn(bytes: Buffer): Map<string, string> | undefined {
  const words = bytes.toString('latin1').split('\0');
  if (words.length % 2 !== 0 || words.pop() !== '' || words.pop() !== '') return undefined;
  const pairs = words.flatMap((name, i) => (i % 2 === 0 ? [[name, words[i + 1]!] as const] : []));
  return pairs.some(([name]) => name === '') ? undefined : new Map(pairs);
}

export function startupMessage(version: number, parameters: ReadonlyMap<string, string>): Buffer {
  return message('', int32(version), Buffer.from([...[...parameters].flat(), '', ''].join('\0'), 'latin1'));
}

/** Returns the values of a row. */
export function cellsOf(body: Buffer): readonly Buffer[] {
  const cells: Buffer[] = [];
  for (let at = 2; at < body.length; at += 4 + cells.at(-1)!.length)
    cells.push(body.subarray(at + 4, at + 4 + Math.max(0, body.readInt32BE(at))));
  return cells;
}
