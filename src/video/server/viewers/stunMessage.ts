import { bytesOfAddress } from './addresses.ts';

/** The constants of RFC 8489. */
const headerBytes = 20;
const bindingRequest = 0x0001;
const bindingSuccess = 0x0101;
const bindingError = 0x0111;
const magicCookie = 0x2112a442;
const xorMappedAddress = 0x0020;
const errorCode = 0x0009;
const unknownAttributes = 0x000a;
/** The other attributes of the RFC that a server must understand. Without authentication it ignores them. */
const ignored = [
  0x0001,
  0x0006,
  0x0008,
  errorCode,
  unknownAttributes,
  0x0014,
  0x0015,
  0x001c,
  0x001d,
  0x001e,
  xorMappedAddress,
];
/** Attributes from this type on may be ignored. */
const optionalFrom = 0x8000;

/** Returns the types of the attributes in a well-formed binding request; undefined for any other datagram. */
export function attributesOfRequest(datagram: Buffer): readonly number[] | undefined {
  if (datagram.length < headerBytes || datagram.length % 4 !== 0) return undefined;
  if (datagram.readUInt16BE(0) !== bindingRequest || datagram.readUInt32BE(4) !== magicCookie) return undefined;
  if (datagram.readUInt16BE(2) !== datagram.length - headerBytes) return undefined;

  const types: number[] = [];
  let at = headerBytes;
  for (; at < datagram.length; at += 4 + padded(datagram.readUInt16BE(at + 2))) types.push(datagram.readUInt16BE(at));
  return at === datagram.length ? types : undefined;
}

/** Returns the error 420 if the request has attributes that are required but unknown (RFC 8489, 6.3.1). */
export function errorResponse(request: Buffer, attributes: readonly number[]): Buffer | undefined {
  const unknown = [...new Set(attributes)].filter((type) => type < optionalFrom && !ignored.includes(type));
  if (unknown.length === 0) return undefined;

  // The reason phrase is empty, so that the response is hardly larger than the request.
  const response = Buffer.alloc(headerBytes + 12 + padded(2 * unknown.length));
  writeHeader(response, bindingError, request);
  response.writeUInt16BE(errorCode, 20);
  response.writeUInt16BE(4, 22);
  response.set([4, 20], 26);
  response.writeUInt16BE(unknownAttributes, 28);
  response.writeUInt16BE(2 * unknown.length, 30);
  for (const [i, type] of unknown.entries()) response.writeUInt16BE(type, 32 + 2 * i);
  return response;
}

/** Returns the response that tells the sender of a binding request its address. It has 32 or 44 bytes. */
export function bindingResponse(request: Buffer, address: string, port: number): Buffer {
  const plain = bytesOfAddress(address);
  const response = Buffer.alloc(headerBytes + 8 + plain.length);
  writeHeader(response, bindingSuccess, request);
  response.writeUInt16BE(xorMappedAddress, 20);
  response.writeUInt16BE(4 + plain.length, 22);
  response.writeUInt16BE(plain.length === 4 ? 1 : 2, 24);
  response.writeUInt16BE(port ^ (magicCookie >>> 16), 26);

  // The mask is the cookie followed by the transaction id.
  for (const [i, byte] of plain.entries()) response[28 + i] = byte ^ request[4 + i]!;
  return response;
}

function writeHeader(response: Buffer, type: number, request: Buffer): void {
  response.writeUInt16BE(type, 0);
  response.writeUInt16BE(response.length - headerBytes, 2);
  request.copy(response, 4, 4, headerBytes);
}

function padded(length: number): number {
  return (length + 3) & ~3;
}
