import { bytesOfAddress } from './addresses.ts';

/** The constants of RFC 8489. */
const headerBytes = 20;
const bindingRequest = 0x0001;
const bindingSuccess = 0x0101;
const magicCookie = 0x2112a442;
const xorMappedAddress = 0x0020;
/** Attributes from this type on may be ignored. */
const optionalFrom = 0x8000;

/** Whether a datagram is a well-formed binding request without attributes that a server must understand. */
export function isBindingRequest(datagram: Buffer): boolean {
  if (datagram.length < headerBytes || datagram.length % 4 !== 0) return false;
  if (datagram.readUInt16BE(0) !== bindingRequest || datagram.readUInt32BE(4) !== magicCookie) return false;
  if (datagram.readUInt16BE(2) !== datagram.length - headerBytes) return false;
  let at = headerBytes;
  while (at < datagram.length && datagram.readUInt16BE(at) >= optionalFrom)
    at += 4 + ((datagram.readUInt16BE(at + 2) + 3) & ~3);
  return at === datagram.length;
}

/** Returns the response that tells the sender of a binding request its address. It has 32 or 44 bytes. */
export function bindingResponse(request: Buffer, address: string, port: number): Buffer {
  const plain = bytesOfAddress(address);
  const response = Buffer.alloc(headerBytes + 8 + plain.length);
  response.writeUInt16BE(bindingSuccess, 0);
  response.writeUInt16BE(response.length - headerBytes, 2);
  request.copy(response, 4, 4, headerBytes);
  response.writeUInt16BE(xorMappedAddress, 20);
  response.writeUInt16BE(4 + plain.length, 22);
  response.writeUInt16BE(plain.length === 4 ? 1 : 2, 24);
  response.writeUInt16BE(port ^ (magicCookie >>> 16), 26);
  // The mask is the cookie followed by the transaction id.
  for (const [i, byte] of plain.entries()) response[28 + i] = byte ^ request[4 + i]!;
  return response;
}
