import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { attributesOfRequest, bindingResponse, errorResponse } from './stunMessage.ts';

/** The transaction id and the addresses of the samples in RFC 5769. */
const header = '2112a442b7e7a701bc34d686fa87dfae';
const seeded = { seed: 40, numRuns: 500 };

function requestWith(attributes: readonly (readonly [type: number, value: Uint8Array])[]): Buffer {
  const parts = attributes.map(([type, value]) => {
    const part = Buffer.alloc(4 + Math.ceil(value.length / 4) * 4);
    part.writeUInt32BE(type * 0x10000 + value.length);
    part.set(value, 4);
    return part;
  });
  const request = Buffer.concat([Buffer.from(`00010000${header}`, 'hex'), ...parts]);
  request.writeUInt16BE(request.length - 20, 2);
  return request;
}

test.each([
  ['192.0.2.1', '002000080001a147e112a643'],
  ['::ffff:192.0.2.1', '002000080001a147e112a643'],
  ['2001:db8:1234:5678:11:2233:4455:6677', '002000140002a1470113a9faa5d3f179bc25f4b5bed2b9d9'],
])('the response maps %s', (address, attribute) => {
  const length = (attribute.length / 2).toString(16).padStart(4, '0');
  expect(bindingResponse(requestWith([]), address, 32_853).toString('hex')).toBe(`0101${length}${header}${attribute}`);
});

test('a required attribute that is unknown gets the error 420, and known or optional ones are ignored', () => {
  const changeRequest = 0x0003;
  const username = 0x0006;
  const software = 0x8022;
  expect(errorResponse(requestWith([]), [username, software])).toBeUndefined();
  expect(errorResponse(requestWith([]), [software, changeRequest, changeRequest])?.toString('hex')).toBe(
    `01110010${header}0009000400000414000a000200030000`,
  );
});

const anyAttributes = fc.array(fc.tuple(fc.integer({ min: 0x7ffe, max: 0x8030 }), fc.uint8Array({ maxLength: 9 })), {
  maxLength: 3,
});

test('a request is accepted with its attributes, and never if it is cut', async () => {
  const property = fc.property(anyAttributes, fc.nat(), (attributes, cut) => {
    const request = requestWith(attributes);
    expect(attributesOfRequest(request)).toEqual(attributes.map(([type]) => type));
    expect(attributesOfRequest(request.subarray(0, cut % request.length))).toBeUndefined();
  });
  await fc.assert(property, seeded);
});

test('a changed byte never makes the parser throw, and a response is never answered', async () => {
  const property = fc.property(anyAttributes, fc.nat(), fc.integer({ min: 1, max: 255 }), (attributes, at, mask) => {
    const request = requestWith(attributes);
    request[at % request.length]! ^= mask;
    if (attributesOfRequest(request) === undefined) return;
    expect(at % request.length).toBeGreaterThanOrEqual(8);
    expect(attributesOfRequest(bindingResponse(request, '203.0.113.7', 1))).toBeUndefined();
  });
  await fc.assert(property, seeded);
});
