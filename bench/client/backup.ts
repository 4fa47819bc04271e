import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Client, connect, must, text, textKey } from 'selfman/client';
import type { RepositoryReport } from '../../src/management/httpApi/index.ts';
import { startPeers } from '../shared/clusters.mjs';
import { machineOf, median } from '../store/lab.mjs';

const callers = 64;
const keys = 10_000;
const valueBytes = 128;
const pairs = 3;
const ratioMin = 0.9;
const basePorts = { plain: 7610, saved: 7910 };
const http = `127.0.0.1:${basePorts.saved + 20}`;

/** Resolves when the next round of the uploads has ended. */
async function nextUpload(): Promise<void> {
  const savedMs = async (): Promise<number | undefined> => {
    const { parts } = (await (await fetch(`http://${http}/backups`)).json()) as RepositoryReport;
    return parts.find(({ kind, isContinuous }) => kind === 'store' && isContinuous)?.savedMs;
  };

  for (const before = await savedMs(); (await savedMs()) === before;) await pause(500);
}

/** Returns the puts a second until then. Each value is new, so restic must store them all. */
async function rateUntil(end: Promise<unknown>, client: Client): Promise<number> {
  const store = client.store.as(textKey, text);
  const beganMs = performance.now();
  let isOver = false;
  let done = 0;

  const call = async (): Promise<void> => {
    while (!isOver)
      must(
        await store.put(
          `key${done++ % keys}`,
          String(Math.random())
            .repeat(valueBytes / 8)
            .slice(0, valueBytes),
        ),
      );
  };
  await Promise.all([end.then(() => (isOver = true)), ...Array.from({ length: callers }, call)]);

  return (1_000 * done) / (performance.now() - beganMs);
}

async function compare(plain: Client, saved: Client): Promise<(readonly [number, number, number])[]> {
  await Promise.all([plain, saved].map((client) => rateUntil(pause(10_000), client)));
  await nextUpload();

  const rows: (readonly [number, number, number])[] = [];
  for (let pair = 0; pair < pairs; pair++) {
    const withBackup = await rateUntil(nextUpload(), saved);
    const without = await rateUntil(nextUpload(), plain);
    rows.push([withBackup, without, Number((withBackup / without).toFixed(2))]);
  }

  return rows;
}

async function run(): Promise<object> {
  const folder = mkdtempSync(join(process.cwd(), 'bench-data-'));
  const systems = [];
  for (const [name, port] of Object.entries(basePorts))
    systems.push(await startPeers(mkdtempSync(join(folder, name)), port));

  try {
    writeFileSync(join(folder, 'policy.yaml'), `backup:\n  repository: ${join(folder, 'restic')}\n`);
    for (const words of [
      ['policy', 'set', join(folder, 'policy.yaml')],
      ['backups', 'now'],
    ])
      execFileSync(process.execPath, [join(import.meta.dirname, '../../dist/cli/main.js'), ...words, '--http', http]);

    const [plain, saved] = await Promise.all(
      systems.map(async (one) => connect(`redis://${await one.leaderAddress()}`)),
    );
    const rows = await compare(plain!, saved!);
    const figure = median(rows.map(([, , ratio]) => ratio));

    return {
      method: `${machineOf(folder)}\n\nTwo systems take turns, one of them with a repository on the same disk. ${callers} callers put values of ${valueBytes} bytes into ${keys} keys. Each turn lasts from the end of one upload to the end of the next, about 50 s, so it pays for all its changes.`,
      columns: ['with backups /s', 'without /s', 'ratio'],
      rows,
      goals: [{ what: 'puts with continuous backup', figure, goal: `at least ${ratioMin}`, isMet: figure >= ratioMin }],
    };
  } finally {
    for (const system of systems) await system.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

export const experiment = { title: 'Puts with continuous backup', run };
