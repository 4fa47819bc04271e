import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readable } from './log.ts';

const built = new URL('../../../../dist/peer/process/core/log.js', import.meta.url).href;

test('a peer keeps running if its log file is on a full disk', () => {
  const program = `
    import { makeLog } from ${JSON.stringify(built)};
    const log = makeLog('a');
    for (let i = 0; i < 100; i++) log.note('warn', 'disk', () => 'no room'.repeat(100));
    setTimeout(() => console.log('goes on'), 20);`;
  const full = openSync('/dev/full', 'w');
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', full],
    encoding: 'utf8',
  });
  closeSync(full);
  expect(stdout).toBe('goes on\n');
});

test('in a terminal a line is text, without control characters', () => {
  const line = JSON.stringify({ time: 0, level: 40, peer: 'a', topic: 'network', msg: 'closed \u001b[2J it' });
  expect(readable(line)).toMatch(/^\d\d:\d\d:00 warn a network: closed {2}\[2J it\n$/);
});
