import { expect, test } from 'vitest';
import type { FolderNote } from '../../peer/folder/index.ts';
import { officialMirror } from '../../peer/server/index.ts';
import { type KnownSystem, planOf } from './plan.ts';
import type { Survey } from './survey.ts';

const nodeHash = 'a'.repeat(64);
const software = {
  node: { mirror: officialMirror, checksums: `${nodeHash}  node-v26.0.0-linux-x64.tar.gz` },
  version: '1.0.0',
  programHash: 'program',
};
const system: KnownSystem = { systemId: 'one', version: '1.0.0', peers: [{ name: 'x', status: 'alive' }] };

const newMachine: Survey = {
  name: 'a',
  architecture: 'x86_64',
  address: '203.0.113.7',
  distribution: { id: 'debian', version: '13', codename: 'trixie' },
  hasApt: true,
  hasSystemd: true,
  missingPackages: ['runc'],
  busyPorts: [22],
  nodeHash: undefined,
  programHash: undefined,
  command: 'missing',
  note: undefined,
  isRunning: false,
  isChanging: false,
};

function withNote(note: Partial<FolderNote>): Partial<Survey> {
  return { command: 'own', note: { hasLeft: false, systemId: 'one', ...note } as FolderNote };
}

/** Returns the plans or the problems of machines a, b and so on. */
function outcomeOf(changes: readonly Partial<Survey>[], known?: KnownSystem) {
  const machines = changes.map((change, index) => {
    const name = 'abc'[index]!;
    return { label: name, survey: { ...newMachine, name, address: `203.0.113.${7 + index}`, ...change } };
  });
  const plans = planOf(machines, known, software);

  return plans.ok ? plans.value : plans.error;
}

test('the first machine creates a system only if there is none', () => {
  expect(outcomeOf([{}, {}])).toMatchObject([{ peer: 'create' }, { peer: 'join' }]);
  expect(outcomeOf([{}, {}], system)).toMatchObject([{ peer: 'join' }, { peer: 'join' }]);
  expect(outcomeOf([{}, withNote({})])).toMatchObject([{ peer: 'join' }, { peer: 'start' }]);
});

test('an interrupted installation continues with the missing steps', () => {
  const installed = { nodeHash, programHash: 'program', missingPackages: [] };

  expect(outcomeOf([{ nodeHash }, installed, { ...installed, command: 'own' }])).toMatchObject([
    { packages: ['runc'], node: undefined, needsProgram: true },
    { packages: [], needsProgram: true },
    { needsProgram: false },
  ]);
});

test('an interrupted join may take the name that the system knows', () => {
  expect(outcomeOf([{ ...withNote({ systemId: '' }), name: 'x' }], system)).toMatchObject([{ peer: 'join' }]);
});

test('a running member keeps its ports and its software', () => {
  const member = { ...withNote({}), isRunning: true, busyPorts: [80], nodeHash: 'old', programHash: 'old' };

  expect(outcomeOf([member], { ...system, version: '2.0.0' })).toMatchObject([
    { peer: 'keep', packages: ['runc'], node: undefined, needsProgram: false },
  ]);
});

test.each<[Partial<Survey>, string]>([
  [{ hasApt: false }, 'no apt'],
  [{ hasSystemd: false }, 'systemd'],
  [{ distribution: { id: 'ubuntu', version: '22.04', codename: 'jammy' } }, 'Ubuntu 22.04, whose programs are too old'],
  [{ architecture: 'armv7l' }, 'armv7l'],
  [{ address: undefined }, 'no address'],
  [{ busyPorts: [443] }, 'Port 443 is in use'],
  [{ command: 'other' }, 'another installation'],
  [{ name: 'a' }, 'has the name a, as a has'],
  [{ name: 'x' }, 'has a peer x on another machine'],
  [withNote({ systemId: 'two' }), 'another system'],
  [withNote({ hasLeft: true }), 'has left'],
])('a second machine with %j stops the whole plan', (change, reason) => {
  expect(outcomeOf([{}, change], system)).toEqual([expect.stringMatching(`^b: .*${reason}`)]);
});

test('members of two systems, and a new machine of another version, are refused', () => {
  expect(outcomeOf([withNote({}), withNote({ systemId: 'two' })])).toEqual([expect.stringContaining('another system')]);
  expect(outcomeOf([{}], { ...system, version: '2.0.0' })).toEqual([expect.stringContaining('the system runs 2.0.0')]);
});

test('Ubuntu is accepted, and called untested', () => {
  const ubuntu = { distribution: { id: 'ubuntu', version: '24.04', codename: 'noble' } };

  expect(outcomeOf([{}, ubuntu])).toMatchObject([
    { notes: [] },
    { notes: [expect.stringContaining('24.04 is untested')] },
  ]);
});
