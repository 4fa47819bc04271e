import { expect, test } from 'vitest';
import { ask, problems, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText, textOfBytes } from '../foundation/base/index.ts';
import { claimMs } from '../store/state/limits.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

/** A Redis client of a peer. The function sends lines, lets time pass, and returns the words of the new replies. */
function clientOf(system: SimulatedSystem, peer: number): (lines: string, forMs?: number) => string {
  let received = '';
  const ears = { data: (bytes: Uint8Array) => void (received += textOfBytes(bytes)), closed: () => undefined };
  const connection = system.universe.connect(system.hosts[peer]!, ears);
  return (lines, forMs = 100) => {
    if (lines !== '') connection.send(bytesOfText(`${lines}\r\n`));
    system.universe.runFor(forMs);
    const words = received.split('\r\n').filter((line) => !/^([*$]\d|$)/.test(line));
    received = '';
    return words.join(' ');
  };
}

test.each([
  ['BLPOP q 0', 'RPUSH q x\r\nLLEN q', ':1 :0', 'q x'],
  ['BLPOP other q 5', 'RPUSH q x\r\nLPOP q', ':1 $-1', 'q x'],
  ['BLPOP q 0', 'RPUSH q x y\r\nBLPOP q 1', ':2 q y', 'q x'],
  ['BLMOVE q done LEFT LEFT 0', 'RPUSH q x\r\nEXISTS q', ':1 :0', 'x'],
  ['BZPOPMIN q 0', 'ZADD q 1 x\r\nZCARD q', ':1 :0', 'q x 1'],
  ['BLPOP q 0', 'RPUSH p x\r\nRENAME p q\r\nLLEN q', ':1 +OK :0', 'q x'],
])('TX-26: a client in %s gets its element before another peer sees it in %j', (blocking, pipeline, replies, taken) => {
  const system = servingSystem(1);
  const blocked = clientOf(system, 1);
  const other = clientOf(system, 2);
  expect(blocked(blocking)).toBe('');
  expect([other(pipeline), blocked('')]).toEqual([replies, taken]);
  expect(problems(system)).toEqual([]);
});

test('a client keeps its priority for longer than one registration lasts', () => {
  const system = servingSystem(2);
  const blocked = clientOf(system, 1);
  const other = clientOf(system, 2);
  blocked('BLPOP q 0', 70_000);
  expect([other('RPUSH q x\r\nLPOP q'), blocked('')]).toEqual([':1 $-1', 'q x']);
});

test('the element for a client of a dead peer stays in its list', () => {
  const system = servingSystem(3);
  const follower = system.hosts.findIndex(({ name }) => !system.leaders()[0]!.leader.startsWith(`${name}#`));
  clientOf(system, follower)('BLPOP q 0');
  system.kill(system.hosts[follower]!);
  expect(clientOf(system, (follower + 1) % 3)('RPUSH q x\r\nLPOP q', 2 * claimMs)).toBe(':1 x');
});

test('a client moves its element to another cell without a delay', () => {
  const system = servingSystem(5);
  ask(system, { kind: 'border', at: 'm' });
  system.universe.runFor(1_000);
  const blocked = clientOf(system, 1);
  const other = clientOf(system, 2);
  blocked('BLMOVE q done LEFT LEFT 0');
  expect([other('RPUSH q x'), blocked(''), other('LLEN done')]).toEqual([':1', 'x', ':1']);
});
