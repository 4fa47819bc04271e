import { availableParallelism } from 'node:os';
import { defaultExclude, defineConfig } from 'vitest/config';
import { hangMs } from './test/fixtures/hangLimit.ts';
import { slowTests } from './test/verify/slowTests.ts';

/** Unit tests that need a process of their own. */
const isolated = [
  // `acmeOrder.ts` configures a global of `acme-client`, and so does its copy in `dist`, which other tests load.
  'src/peer/process/certificates/*.test.ts',
  // These change the process: its environment, its listeners or its clock.
  'src/management/backup/cycle/backupCycle.test.ts',
  'src/cli/switches.test.ts',
  'src/sdk/client/transactions/transactionScope.test.ts',
  'src/peer/process/dns/managedNames.test.ts',
  'src/apps/runner/folders/folderSync.test.ts',
  // Its handler turns on the promise hooks of Node for good, which changes stacks.
  'src/sdk/appSdk/app.test.ts',
  // These set a flag of V8 to collect garbage.
  'src/sdk/client/watch.test.ts',
  'src/redis/gateway/protocol/requestParser.test.ts',
  'src/redis/lua/runtime/memoryWatch.test.ts',
  'src/store/state/history.test.ts',
];
/** Node loads these itself. Vitest would compile each module again, and turn each import into a getter. */
const server = { deps: { external: [/\/dist\//, /bench\/autopilot\//] } };
const patience = { testTimeout: 3 * hangMs, hookTimeout: 3 * hangMs, expect: { poll: { timeout: hangMs } } };

export default defineConfig({
  test: {
    // By default one core stays free, which is half of two.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    projects: [
      {
        test: {
          name: 'unit',
          include: ['src/**/*.test.ts', 'test/**/*.test.ts'],
          exclude: [...defaultExclude, ...isolated, ...slowTests, '**/*.*.test.ts'],
          // Loading the modules anew for each file would take a quarter of the time.
          isolate: false,
          server,
          ...patience,
        },
      },
      { test: { name: 'isolated', include: isolated, server, ...patience } },
      { test: { name: 'slow', include: slowTests, isolate: false, server, ...patience } },
      {
        test: {
          name: 'mutants',
          include: ['test/**/*.mutants.test.ts'],
          testTimeout: 900_000,
          hookTimeout: 120_000,
          maxConcurrency: 2,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['test/**/*.e2e.test.ts'],
          server,
          testTimeout: 120_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          name: 'webrtc',
          include: ['test/**/*.webrtc.test.ts'],
          testTimeout: 240_000,
          hookTimeout: 120_000,
          fileParallelism: false,
        },
      },
      {
        test: {
          name: 'torment',
          include: ['test/**/*.torment.test.ts'],
          server,
          testTimeout: 120_000,
          hookTimeout: 120_000,
          fileParallelism: false,
        },
      },
    ],
  },
});
