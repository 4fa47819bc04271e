import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { completed, type StartFlags } from './start.ts';

const data = mkdtempSync(join(tmpdir(), 'selfman-flags-'));
afterAll(() => rmSync(data, { recursive: true }));

function flagsFor(given: Partial<StartFlags>, note: object = {}): StartFlags {
  writeFileSync(join(data, 'addresses.json'), JSON.stringify({ name: 'a', ...note }));
  const defaults = { data, listen: '127.0.0.1:7401', redis: '127.0.0.1:6401', http: '127.0.0.1:8401' };
  return completed({ ...defaults, ...given }, (name) => name in given);
}

const released = { address: '203.0.113.7:7401', redis: '203.0.113.7:6402', http: '127.0.0.1:8402' };

test('a new --listen alone moves the servers that listened at the old host, and no others', () => {
  const expected = { name: 'a', listen: '203.0.113.9:7401', redis: '203.0.113.9:6402', http: '127.0.0.1:8402' };
  expect(flagsFor({ listen: '203.0.113.9:7401' }, released)).toMatchObject(expected);
});

test('a start by the folder alone repeats zone, seats and advertised address, unless they are given', () => {
  const options = {
    listen: '0.0.0.0:7401',
    advertise: '203.0.113.7:17401',
    redis: '0.0.0.0:6401',
    zone: 'east',
    seats: 2,
  };
  expect(flagsFor({ zone: 'west' }, { ...released, options })).toMatchObject({ ...options, zone: 'west' });
});

test('with --advertise the servers for clients listen on every address', () => {
  const given = { name: 'a', listen: '203.0.113.7:7401', advertise: 'a.example.org:7401' };
  expect(flagsFor(given)).toMatchObject({ redis: '0.0.0.0:6401', http: '0.0.0.0:8401' });
});

test('a member of a system on a network does not move to loopback by mistake', () => {
  const member = { ...released, hasOtherPeers: true };

  expect(() => flagsFor({ name: 'a' }, member)).toThrow('know a at 203.0.113.7:7401');
  expect(() => flagsFor({ listen: '[::1]:7401' }, member)).toThrow('cannot reach it');

  expect(flagsFor({}, member).listen).toBe(released.address);
  expect(flagsFor({ name: 'a', advertise: '127.0.0.1:7401' }, member).listen).toBe('127.0.0.1:7401');
  expect(flagsFor({ name: 'a' }, released).listen).toBe('127.0.0.1:7401');
});
