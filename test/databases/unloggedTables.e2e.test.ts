import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { DataRunners } from '../fixtures/rigs/dataRunners.ts';

/* PG-23 on two runners. Each test continues with what the previous one left. */
const runners = new DataRunners(['a', 'b']);
const patience = { timeout: 30_000, interval: 50 };

const tables = `create unlogged table cache (n serial primary key, place point, note text);
  create index on cache using gist (place);
  insert into cache (place, note) select point(n, n), (select string_agg(md5(n || ' ' || i), '') from generate_series(1, 200) i)
  from generate_series(1, 500) n`;
const content = "select concat_ws(' ', count(*), md5(string_agg(note, '' order by n))) from cache";

const otherPeer = () => runners.record.copies.find((name) => name !== runners.record.primary);
const directoryOn = (name) => join(runners.ownOf(name), runners.record.lineage);
const hasLeftovers = (name) => existsSync(join(directoryOn(name), 'selfman_unlogged'));

/** Names the standby, and stops the primary for a move. */
async function beginMove() {
  runners.change({ next: otherPeer(), origin: '' });
  await vi.waitUntil(() => runners.state().confirmed > 0, patience);

  runners.change({ sync: otherPeer(), next: '', isAlone: false, isMoving: true });
  await vi.waitUntil(() => runners.state().role === 'stopped', patience);
}

async function takeOver() {
  runners.change({ primary: otherPeer(), term: runners.record.term + 1, sync: '', isAlone: true, isMoving: false });
  await runners.untilWhole();
}

beforeAll(() => runners.untilWhole());
afterAll(() => runners.stop());

test('planned moves keep the rows, indexes and sequence of an unlogged table', async () => {
  await runners.sql(tables);
  await runners.sql('begin; delete from cache; rollback');

  for (const expectedId of ['501', '502']) {
    const before = await runners.sql(content);
    await beginMove();
    expect(runners.state().moveProblem).toBeUndefined();
    await takeOver();

    expect(await runners.sql(content)).toBe(before);
    for (const condition of ['n = 7', "place ~= '(7, 7)'"])
      expect(await runners.sql(`set enable_seqscan = off; select n from cache where ${condition}`)).toBe('7');

    expect(await runners.sql("insert into cache (note) values ('new') returning n")).toBe(expectedId);
    expect(runners.record.copies.filter(hasLeftovers)).toEqual([]);
  }
});

test('a move that is given up keeps them on the primary, and a later failover gets no old rows', async () => {
  await beginMove();
  runners.change({ isMoving: false });
  await runners.untilWhole();

  expect(await runners.sql('select count(*) from cache')).toBe('502');
  await expect.poll(() => hasLeftovers(otherPeer()), patience).toBe(false);

  await takeOver();
  expect(await runners.sql('select count(*) from cache')).toBe('0');
});

test('a standby gets back the init forks that an interrupted promotion has hidden', async () => {
  const standby = otherPeer();
  const path = `${await runners.sql("select pg_relation_filepath('cache')")}_init`;
  const hidden = join(directoryOn(standby), 'selfman_unlogged/hidden', path);

  runners.stopped = [standby];
  await vi.waitUntil(() => runners.state(standby).role === 'stopped', patience);
  mkdirSync(dirname(hidden), { recursive: true });
  renameSync(join(directoryOn(standby), path), hidden);
  execFileSync('chown', ['-R', `--reference=${directoryOn(standby)}`, directoryOn(standby)]);

  runners.stopped = [];
  await vi.waitUntil(() => runners.state(standby).timeline > 0, patience);
  expect(existsSync(join(directoryOn(standby), path))).toBe(true);
});

test('the primary reports a transfer that fails, and keeps its rows', async () => {
  await runners.sql("insert into cache (note) values ('kept')");
  const obstacle = join(directoryOn(otherPeer()), 'selfman_unlogged');
  writeFileSync(obstacle, '');

  await beginMove();
  expect(runners.state().moveProblem).toEqual(expect.any(String));

  runners.change({ isMoving: false });
  await runners.untilWhole();
  expect(await runners.sql('select note from cache')).toBe('kept');
});
