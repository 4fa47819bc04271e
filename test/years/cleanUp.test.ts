import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { releasesKept } from '../../src/apps/hosting/index.ts';
import { ReplacedExpiry } from '../../src/apps/runner/folders/replacedExpiry.ts';
import { KeptLogs, logName } from '../../src/apps/runner/machine/keptLogs.ts';
import { keptLogsMax } from '../../src/apps/runner/machine/limits.ts';
import { PackageCaches } from '../../src/apps/runner/machine/packageCaches.ts';
import { ReleaseArchives } from '../../src/peer/process/runtime/releaseArchives.ts';
import { dayMs, SteppingClock } from './steppingClock.ts';

const lengthMs = 730 * dayMs;
const deploymentsPerDay = 5;

test('two years of deployments, previews and failovers leave a bounded number of files', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-years-'));
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true, maxRetries: 10 });
  });

  const clock = SteppingClock.random(1, ['a'], lengthMs, 5 * dayMs);
  const archives = new ReleaseArchives(join(folder, 'releases'));
  const logs = new KeptLogs(join(folder, 'run'), () => false);
  const caches = new PackageCaches(join(folder, 'caches'));
  const replaced = new ReplacedExpiry(folder, 0);
  replaced.follow([]);

  const write = (...names: string[]): void => {
    mkdirSync(join(folder, ...names.slice(0, -1)), { recursive: true });
    writeFileSync(join(folder, ...names), '');
    utimesSync(join(folder, ...names), new Date(), new Date());
  };
  const most = { releases: 0, run: 0, caches: 0, replaced: 0 };
  const stepMs = dayMs / deploymentsPerDay;

  for (let step = 0; clock.elapsedMs < lengthMs; step++) {
    clock.run(stepMs, stepMs, () => vi.setSystemTime(clock.wallMs('a')));

    const hash = createHash('sha256').update(String(step)).digest('hex');
    write('releases', `${hash}.tgz`);
    write('run', `shop.web.${step}`, logName);
    if (step % (7 * deploymentsPerDay) === 0) {
      write('run', `preview${step}.web.1`, logName);
      write('caches', `npm-${step}`, 'package');
      utimesSync(join(folder, 'caches', `npm-${step}`), new Date(), new Date());
      write('replaced', `${Date.now()}.shop.web.x`, 'file');
    }

    archives.removeUnused(new Set([hash]), releasesKept);
    logs.removeOld();
    await Promise.all([caches.trim(false), replaced.count(clock.elapsedMs)]);

    for (const kind of Object.keys(most)) {
      const names = readdirSync(join(folder, kind)).filter((name) => !name.startsWith('.'));
      most[kind] = Math.max(most[kind], names.length);
    }
  }

  expect(most.releases).toBe(releasesKept + 1);
  expect(most.run).toBeLessThanOrEqual(keptLogsMax + 2);
  expect(most.caches).toBeLessThanOrEqual(4);
  expect(most.replaced).toBe(1);
});
