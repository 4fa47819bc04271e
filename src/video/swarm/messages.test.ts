import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encode, parse } from '../../foundation/base/index.ts';
import { hubMessage, linkMessage, viewerMessage } from './index.ts';

test.each([linkMessage, viewerMessage, hubMessage])('any bytes are refused, or are a message (%#)', async (schema) => {
  const small = fc.uint8Array({ maxLength: 24, max: 3 });
  let accepted = 0;
  const property = fc.property(fc.nat(45), small, (tag, body) => {
    const parsed = parse(schema, Uint8Array.of(tag, ...body));
    if (!parsed.ok) return;
    accepted++;
    expect(parse(schema, encode(schema, parsed.value))).toEqual(parsed);
  });
  await fc.assert(property, { seed: 1, numRuns: 5_000 });
  expect(accepted).toBeGreaterThan(10);
});
