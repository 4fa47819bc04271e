import { Duplex, PassThrough } from 'node:stream';
import { connect } from 'node:tls';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readServerName, serverNameIn } from './serverName.ts';

function helloOf(options): Promise<Buffer> {
  return new Promise((resolve) => {
    const socket = new Duplex({ read() {}, write: (chunk) => resolve(chunk) });
    connect({ socket, ...options });
  });
}

test('the name is found however its record is cut, and the record stays unread', async () => {
  const version = fc.constantFrom('TLSv1.2', 'TLSv1.3');
  const name = fc.option(fc.domain(), { nil: undefined });

  const property = fc.property(
    name,
    version,
    fc.integer({ min: 1, max: 400 }),
    async (servername, maxVersion, step) => {
      const hello = await helloOf({ servername, maxVersion });
      const tcp = new PassThrough();
      const found = new Promise((resolve) => readServerName(tcp, 60_000, resolve));
      for (let at = 0; at < hello.length; at += step) tcp.write(hello.subarray(at, at + step));

      expect(await found).toBe(servername);
      expect(tcp.read(hello.length)).toEqual(hello);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('any bytes give no name, or a part of them', async () => {
  const property = fc.property(fc.uint8Array({ max: 3, maxLength: 2_000, size: 'max' }), (bytes) => {
    expect(Buffer.from(bytes).toString('latin1')).toContain(serverNameIn(Buffer.from(bytes)) ?? '');
  });
  await fc.assert(property, { seed: 1 });
});
