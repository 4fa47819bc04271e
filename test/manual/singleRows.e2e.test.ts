import { expect, onTestFinished, test } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';
import { Processes } from '../fixtures/peers/processes.ts';
import { Reader, server } from './reader.ts';
import { blocksOf } from './tutorialBlocks.ts';

test('the guide gets deleted rows back, and keeps later commits', { timeout: 3 * hangMs }, async () => {
  const reader = new Reader(await Processes.start(1, ['--ingress', '127.0.0.1:0']));
  onTestFinished(async () => {
    await reader.system.stop();
    reader.removeFiles();
  });

  const query = (text: string) => reader.run(`selfman run shop -- sh -c 'psql "$DB_URL" -Atc "${text}"'`);
  const deploy = (databases: object) => {
    const services = { web: { command: 'node server.js', depends_on: ['db'] }, ...databases };
    reader.write({ 'shop/server.js': server, 'shop/selfman.yaml': JSON.stringify({ services }) });
    return reader.run('selfman deploy ./shop');
  };

  await deploy({ db: { store: 'postgres' } });
  await query('create table orders (id int primary key); insert into orders values (1), (2), (100)');
  await reader.setPolicy({ backup: { repository: `${reader.folder}/backups` } });
  await reader.run('selfman backups now');

  const beforeMistake = new Date().toISOString();
  await query('delete from orders where id < 100; insert into orders values (101)');
  await reader.run('selfman backups now');

  await deploy({ db: { store: 'postgres' }, old: { store: 'postgres' } });
  const { body } = blocksOf('databases.md', 'Restore a database', 'Move the primary').at(-1)!;
  await reader.run(`set -e\n${body.replace('--at 2h', `--at ${beforeMistake}`)}`);

  expect(await query('select id from orders order by id')).toBe('1\n2\n100\n101\n');
});
