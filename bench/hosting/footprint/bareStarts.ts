import { once } from 'node:events';
import { chownSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';

const nobody = 65_534;

/** Starts PostgreSQL and then the application in `appFolder` without Selfman. Returns each time until an answer. */
export async function bareStartsMs({ clients, folder }: TestBed, appFolder: string, count: number): Promise<number[]> {
  const data = join(folder, 'bare');
  mkdirSync(data);
  chownSync(data, nobody, nobody);

  const programs = (await clients.run(`sh -c 'ls -d /usr/lib/postgresql/*/bin | tail -1'`)).trim();
  const asNobody = `setpriv --reuid ${nobody} --regid ${nobody} --clear-groups ${programs}`;
  await clients.run(`${asNobody}/initdb --username postgres ${data}`);

  const timesMs: number[] = [];
  while (timesMs.length < count) {
    const beganMs = performance.now();
    const database = clients.spawn(`${asNobody}/postgres -D ${data} -k ${data} -h 127.0.0.1`);
    await new Promise((resolve) => database.stderr.on('data', (text) => /ready to accept/.test(text) && resolve(text)));

    const variables = 'DATABASE_URL=postgres://postgres@127.0.0.1/postgres HOST=127.0.0.1 PORT=3000';
    const server = clients.spawn(`env -C ${appFolder} ${variables} node server.mjs`);
    await clients.run(`sh -c 'until curl --silent --fail 127.0.0.1:3000; do sleep 0.02; done'`);
    timesMs.push(performance.now() - beganMs);

    server.kill();
    database.kill('SIGINT');
    await Promise.all([once(server, 'exit'), once(database, 'exit')]);
  }

  return timesMs;
}
