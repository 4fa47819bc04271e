import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LogFollower } from './logFollower.ts';

const access = (ids: string, agent = ''): string =>
  `web GET /pay 500 2000 ms client=203.0.113.7 host=shop.example.org instance=web.2 peer=b ${ids} bytes=0 agent="${agent}"`;
const at = (second: number, text: string): string => `2026-12-21T03:00:${second}.000Z ${text}\n`;

const logs = {
  requests: at(20, access('id=r1 response-id=own')) + at(40, access('id=r11')),
  'web.1': at(19, 'elsewhere'),
  'web.2': at(10, 'before') + at(19, 'Error: no paper') + at(30, 'after'),
  'worker.3': at(50, 'job of r1'),
};

/** Returns the instances and the first words of the shown lines. */
async function shownWith(window: object, part?: string, texts: Record<string, string> = logs): Promise<string[]> {
  const bytesAt = async (_peer: unknown, path: string): Promise<Buffer> => {
    const [, id] = /^\/apps\/shop\/(.+)\/log\?/.exec(path) ?? [];
    const isWhole = path.endsWith('lines=Infinity');
    const list = Object.entries(texts).map(([one, { length }]) => ({
      id: one,
      bytes: length,
      atMs: 0,
      from: isWhole ? 0 : length,
    }));

    return Buffer.from(id === undefined ? JSON.stringify(list) : texts[id]!);
  };
  const host = { peers: async () => [{ name: 'a', status: 'alive', http: 'a' }], bytesAt };
  const lines: string[] = [];
  await new LogFollower('shop', part, { lines: 100, sinceMs: 0, ...window }, host).poll((line) => lines.push(line));

  return lines.map((line) => line.replace(/^\S+ \S+ (\S+) a {2}(\S+).*/, '$1 $2'));
}

test('a request leads to its instance, its lines meanwhile, and other lines with its id', async () => {
  expect(await shownWith({ request: 'r1' })).toEqual(['web.2 Error:', 'requests web', 'worker.3 job']);
  expect(await shownWith({ request: 'own' }, 'web')).toEqual(['web.2 Error:', 'requests web']);
  expect(await shownWith({ request: 'r2' })).toEqual([]);
});

test('a search reads whole logs, and shows the last matches', async () => {
  expect(await shownWith({ grep: 'ERROR' })).toEqual(['web.2 Error:']);
  expect(await shownWith({ grep: 'r1', lines: 1 })).toEqual(['worker.3 job']);
  expect(await shownWith({ grep: 'ERROR', searchedLines: 1 })).toEqual([]);
});

test('no user agent passes for another request', async () => {
  const agent = fc.array(fc.constantFrom(access('id=r1'), ' id=r1 ', ' bytes=', 'a')).map((parts) => parts.join(''));
  const property = fc.property(agent, async (text) => {
    expect(await shownWith({ request: 'r1' }, undefined, { requests: at(20, access('id=r2', text)) })).toEqual([]);
  });

  await fc.assert(property, { seed: 1 });
});
