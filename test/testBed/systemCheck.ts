import { randomBytes } from 'node:crypto';
import { cpSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually, expectNotes, untilCopiesFollow } from './dataChecks.ts';
import type { Machine } from './machine.ts';
import type { TestBed } from './testBed.ts';

const videoFrames = 150;

/** Deploys `notes`, an application with one instance, PostgreSQL and a kept folder. */
export async function deployNotes({ first }: TestBed): Promise<void> {
  cpSync(join(import.meta.dirname, 'notes'), join(first.home, 'notes'), { recursive: true });

  expect(await first.selfman('deploy ./notes', 180_000)).toContain('v1 is live');
}

/** Checks every job that needs other peers, at every peer. Each call uses new data. It needs `deployNotes`. */
export async function expectEverythingWorks(bed: TestBed): Promise<void> {
  const id = `check${randomBytes(4).toString('hex')}`;
  const noteOf = ({ name }: Machine) => `${id}-${name}`;
  const notes = bed.machines.map(noteOf);
  const atEveryPeer = (check: (machine: Machine) => Promise<unknown>) => Promise.all(bed.machines.map(check));

  await atEveryPeer((machine) => eventually(() => machine.request('notes', '/notes', 'ready')));
  await atEveryPeer((machine) => untilCopiesFollow(machine));

  // The system has settled, so these writes get no retry.
  for (const machine of bed.machines) await machine.request('notes', '/notes', noteOf(machine));
  await atEveryPeer((machine) => expectServed(machine, notes));
  await expectOnAllCopies(bed, notes.at(-1)!);

  await publishVideo(bed.machines.at(-1)!, id);
  await atEveryPeer((machine) => expectVideoPlays(machine, id));

  await atEveryPeer((machine) => expectCommandsWork(machine, id));
}

async function expectServed(machine: Machine, notes: string[]): Promise<void> {
  await expectNotes(machine, 'notes', notes);

  const lines = JSON.parse(await machine.request('notes', '/lines'));
  expect(lines).toEqual(expect.arrayContaining(notes));
}

/** Searches the disks, because a report may be older than the note. */
async function expectOnAllCopies(bed: TestBed, note: string): Promise<void> {
  const reports = await untilCopiesFollow(bed.first);
  expect(reports.map(({ kind }) => kind).sort()).toEqual(['database', 'folder']);

  for (const { app, service, copies, isVolume } of reports) {
    for (const { peer } of copies) {
      const copy = `a/stores/${app}.${service}*`;
      // tar skips the holes of an image.
      const search = isVolume ? `tar -cSf - ${copy} | grep -aqF ${note}` : `grep -rqF ${note} ${copy}`;
      await eventually(() => bed.machine(peer).run(search));
    }
  }
}

export async function publishVideo(machine: Machine, name: string): Promise<void> {
  const source = `-f lavfi -i testsrc=size=320x180:rate=30 -frames:v ${videoFrames}`;
  await machine.run(`ffmpeg -v error ${source} -preset ultrafast -pix_fmt yuv420p ${name}.mp4`);

  await machine.selfman(`tv publish ${name}.mp4`);
}

export async function expectVideoPlays(machine: Machine, name: string): Promise<void> {
  const url = `http://${machine.host}/.tv/${name}/master.m3u8`;
  const checksums = await machine.clients.run(`ffmpeg -v error -xerror -i '${url}' -map 0:v:0 -f framecrc -`, 60_000);

  expect(checksums.match(/^0,/gm)?.length, `frames from peer ${machine.name}`).toBe(videoFrames);
}

async function expectCommandsWork(machine: Machine, id: string): Promise<void> {
  expect(await machine.selfman('logs notes web'), `logs at peer ${machine.name}`).toContain(`stored ${id}`);

  await machine.selfman(`backup ${id}.backup`);
  expect(statSync(join(machine.home, `${id}.backup`)).size).toBeGreaterThan(0);

  await eventually(async () => {
    expect(await machine.selfman('status --wait')).toContain('survives now: 1 failure');
  });
}
