import { expect, test } from 'vitest';
import { parseSurvey } from './survey.ts';

test('a new machine is read among the lines of a profile', () => {
  const output =
    'Welcome!\nhostname my+box\narchitecture aarch64\napt yes\ninstalled curl\nunpacked runc\nport 0050\nnote \n';
  const survey = parseSurvey(output);

  expect(survey).toMatchObject({ name: 'my-box', hasApt: true, hasSystemd: false, busyPorts: [80], note: undefined });
  expect(survey.missingPackages).toContain('runc');
  expect(survey.missingPackages).not.toContain('curl');
});

test('a peer keeps its name, and runs only under its own unit', () => {
  const output = 'hostname other\nnote { "name": "a" }\nrunning selfman-b.service\n';

  expect(parseSurvey(output)).toMatchObject({ name: 'a', isRunning: false });
  expect(parseSurvey(`${output}running selfman-a.service\n`).isRunning).toBe(true);
});

test('a machine has IPv6 by any address for other machines', () => {
  expect(parseSurvey('addresses 203.0.113.7 2001:db8::7').hasIpv6).toBe(true);
  expect(parseSurvey('addresses 203.0.113.7 fe80::7').hasIpv6).toBe(false);
});

test.each([
  ['203.0.113.7 203.0.113.8', '203.0.113.7'],
  ['127.0.0.1 203.0.113.8', '203.0.113.8'],
  ['fe80::1%eth0 2001:db8::7', '2001:db8::7'],
  ['::1', undefined],
])('the address among %s is %s', (addresses, address) => {
  expect(parseSurvey(`addresses ${addresses}`).address).toBe(address);
});

test('a public IPv4 address is preferred to the IPv6 address at which SSH has arrived, and a private one is not', () => {
  expect(parseSurvey('addresses 2001:db8::7 172.17.0.1 203.0.113.7').address).toBe('203.0.113.7');
  expect(parseSurvey('addresses 2001:db8::7 172.17.0.1').address).toBe('2001:db8::7');
});

test('a program of another package counts, but not one that dpkg has only unpacked', () => {
  const { missingPackages } = parseSurvey('tool runc\ntool restic\nunpacked restic\ninstalled postgresql-15');

  expect(['runc', 'restic', 'postgresql'].filter((name) => missingPackages.includes(name))).toEqual(['restic']);
});
