import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Peer } from '../../dist/peer/process/index.js';
import { wrongBlocks } from './exampleGuide.ts';
import { runBlock, runClient, scriptIn } from './guideBlock.ts';

const outputs = {
  first: "{ text: 'hello' }\n",
  tuples: "cellar at 9: 11.5; cellar at 10: 11.25\n[ 'cellar', 10 ]\n",
  sets: "[ 'ada', 'bob', 'eve' ] 4\ntrue false\n",
  layers: "[ 'ada', 'bob' ]\nwash dry undefined\n",
  editing:
    'Ada has locked page: Once upon a time\nBob waits for Ada\nOnce upon a time there was a peer that never slept.\n',
};
const data = mkdtempSync(join(tmpdir(), 'selfman-guide-'));
let peer: Peer;

beforeAll(async () => {
  peer = await Peer.start({ name: 'a', data, redis: '127.0.0.1:0' });
});

afterAll(async () => {
  await peer?.stop();
  rmSync(data, { recursive: true });
});

test('every program of the guides is run here', () => {
  expect(wrongBlocks('program/store', 'data', Object.keys(outputs))).toEqual([]);
  expect(wrongBlocks('program/client', 'data', ['embedded'])).toEqual([]);
});

test.each(Object.entries(outputs))('the program "%s" runs with connect', async (name, output) => {
  const script = scriptIn('docs/program/store.md', name).replace(
    /["']redis:\/\/127\.0\.0\.1:6401["']/,
    'process.env.REDIS_URL',
  );
  expect(script).toContain('connect(process.env.REDIS_URL)');
  expect(await runClient(script, peer.redis)).toBe(output);
});

test('the programs of the guide to loops run', async () => {
  expect(wrongBlocks('program/loops', 'irrigation', ['trial', 'component'])).toEqual([]);
  expect(runBlock('program/loops', 'trial')).toMatch(/^\d+ changes without damping, \d+ with it\n$/);
  expect(await runClient(scriptIn('docs/program/loops.md', 'component'), peer.redis)).toBe('start 1\n');
  expect(await runClient(scriptIn('docs/program/loops.md', 'component'), peer.redis)).toBe('start 2\n');
});

test('a program is a peer', () => {
  expect(runBlock('program/client', 'embedded')).toContain("value: { colour: 'red' }");
});

test('the program of the README runs', async () => {
  const script = scriptIn('README.md', 'first').replace(/redis:[^']+/, peer.redis);
  expect(await runClient(script, '')).toMatch(/^1 { colour: 'red' }\n.*fruit:apple/s);
});
