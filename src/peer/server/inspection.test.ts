import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseInspection } from './inspection.ts';

const ssl = 'Inst libssl3 [3.0.11-1] (3.0.13-1 Debian:12.5/stable, Debian-Security:12/stable-security [amd64]) []';
const zones = 'Inst tzdata [2024a-0] (2024b-0 Debian:12-updates/stable-updates [all])';

test('security updates are told from others, and from those that apt keeps back', () => {
  const lines = [`upgrade ${ssl}`, `upgrade ${zones}`, 'fixed libssl3', 'fixed runc', 'distribution debian,13,trixie'];

  expect(parseInspection(lines.join('\n'))).toMatchObject({
    distribution: { id: 'debian', version: '13', codename: 'trixie' },
    updates: 2,
    securityUpdates: ['libssl3', 'runc'],
    keptBack: ['runc'],
    changesRelease: false,
    checkProblem: undefined,
  });
});

test('an interrupted dpkg is work, and an apt that fails is no clean result', () => {
  expect(parseInspection('interrupted yes').updates).toBe(1);
  expect(parseInspection('upgrade E: Unmet dependencies.').checkProblem).toContain('Unmet dependencies');
});

test.each([
  ['12.4+deb12u5', '12.4+deb12u11', false],
  ['12.4+deb12u11', '13.8+deb13u1', true],
  ['13ubuntu10', '13ubuntu10.2', false],
  ['13ubuntu10.2', '14ubuntu6', true],
])('base-files from %s to %s changes the release: %s', (from, to, changesRelease) => {
  expect(parseInspection(`upgrade Inst base-files [${from}] (${to} Debian [amd64])`)).toMatchObject({ changesRelease });
});

test.each([
  ['6.1.0-9-amd64', ['6.1.0-9-amd64', '6.1.0-10-amd64'], 'Linux 6.1.0-10-amd64 is installed, and 6.1.0-9-amd64 runs'],
  ['6.1.0-40-amd64', ['6.12.43+deb12-amd64', '6.1.0-41-amd64'], expect.stringMatching(/^Linux 6.12.43/)],
  ['6.12.57+deb13-cloud-amd64', ['6.12.63+deb13-amd64', '6.12.48+deb13-cloud-amd64'], undefined],
  ['6.8.0-51-generic', ['6.8.0-100-generic'], expect.stringMatching(/^Linux 6.8.0-100/)],
  ['6.8.0-51-generic', [], undefined],
  ['7.2.7', ['7.2.10'], expect.stringMatching(/^Linux 7.2.10/)],
])('with %s running and %j installed the reason for a reboot is %j', (running, installed, reason) => {
  const lines = [
    `running ${running}`,
    'btime 100',
    'now 900',
    ...installed.map((one) => `kernel 50 /boot/vmlinuz-${one}`),
  ];

  expect(parseInspection(lines.join('\n')).rebootReason).toEqual(reason);
});

test('a kernel that was replaced under its name needs a reboot, unless its time is in the future', () => {
  const reasonAt = (seconds: number) =>
    parseInspection(`running 6.1\nbtime 100\nnow 900\nkernel ${seconds} /boot/vmlinuz-6.1`).rebootReason;

  expect([50, 500, 5_000].map(reasonAt)).toEqual([undefined, 'Linux 6.1 was updated after the boot', undefined]);
});

test('any output gives a report with a plain name of the distribution', async () => {
  const line = fc.tuple(
    fc.constantFrom('upgrade Inst ', 'fixed ', 'kernel ', 'running ', 'replaced ', 'distribution '),
    fc.string(),
  );

  await fc.assert(
    fc.property(fc.array(line), (lines) =>
      /^[\w.-]+$/.test(parseInspection(lines.map((one) => one.join('')).join('\n')).distribution.id),
    ),
    { seed: 1 },
  );
});

test('an ordinary version that follows a security update counts as one', () => {
  expect(parseInspection(`upgrade ${zones}\nfixed tzdata`).securityUpdates).toEqual(['tzdata']);
});
