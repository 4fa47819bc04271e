import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Exit } from '../core/exit.ts';
import { parsePorts, urlOf } from './proxy.ts';

test('ports', () => {
  const ports = [undefined, '5432', '15432:5432', '15432:'].map((text) => Object.values(parsePorts(text)));
  expect(ports).toEqual([
    [undefined, undefined],
    [undefined, 5432],
    [15432, 5432],
    [15432, undefined],
  ]);

  for (const text of ['0', '65536', 'a', '1:2:3', ':80']) expect(() => parsePorts(text)).toThrow(Exit);
});

test('a URL gives back any user, password and database', async () => {
  const name = fc.string({ minLength: 1 }).filter((text) => !/^\.\.?$/.test(text));
  const keepsParts = fc.property(name, name, name, (user, password, database) => {
    const url = new URL(urlOf({ scheme: 'postgres', user, password, database }, 5));
    const parts = [url.username, url.password, url.pathname.slice(1)].map(decodeURIComponent);

    expect([url.host, ...parts]).toEqual(['127.0.0.1:5', user, password, database]);
  });

  await fc.assert(keepsParts, { seed: 1 });
});
