import { availableParallelism } from 'node:os';
import { defaultExclude, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { hangMs } from './test/fixtures/hangLimit.ts';
import { caseReporter } from './test/verify/caseReporter.ts';
import { sandboxPool } from './test/verify/sandboxPool.ts';
import { slowTests } from './test/verify/slowTests.ts';
import { longTiers, type Tier } from './test/verify/tiers.ts';

/** Unit tests that need a process of their own. */
const isolated = [
  // `acmeOrder.ts` configures a global of `acme-client`, and so does its copy in `dist`, which other tests load.
  'src/peer/process/certificates/*.test.ts',
  // These change the process: its environment, its listeners or its clock.
  'src/management/backup/cycle/backupCycle.test.ts',
  'src/cli/switches.test.ts',
  'src/sdk/client/transactions/transactionScope.test.ts',
  'src/peer/process/alerts/mail.test.ts',
  'src/peer/process/health/diskSamples.test.ts',
  'src/peer/process/dns/*.test.ts',
  'src/peer/process/runtime/ownAddresses.test.ts',
  'src/apps/runner/folders/folderSync.test.ts',
  // It replaces a module, which only code that is loaded afterwards sees.
  'src/cli/core/authorityFile.test.ts',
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

/** One file runs at a time, because its system needs the whole machine. Only root can make a sandbox. */
function longTier(name: Tier, testTimeout: number): TestProjectInlineConfiguration {
  return {
    test: {
      name,
      include: [filesOf(name)],
      pool: process.getuid?.() === 0 ? sandboxPool : 'forks',
      fileParallelism: false,
      ...(name === 'mutants' && { maxConcurrency: 2 }),
      server,
      testTimeout,
      hookTimeout: 120_000,
    },
  };
}

function filesOf(tier: Tier): string {
  return `test/**/*.${tier}.test.ts`;
}

export default defineConfig({
  test: {
    // By default one core stays free, which is half of two.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    reporters: ['default', caseReporter],
    // A sandbox removes its files before it ends.
    teardownTimeout: 120_000,
    projects: [
      {
        test: {
          name: 'unit',
          include: ['src/**/*.test.ts', 'test/**/*.test.ts'],
          exclude: [...defaultExclude, ...isolated, ...slowTests, ...longTiers.map(filesOf)],
          // Loading the modules anew for each file would take a quarter of the time.
          isolate: false,
          server,
          ...patience,
        },
      },
      { test: { name: 'isolated', include: isolated, server, ...patience } },
      { test: { name: 'slow', include: slowTests, isolate: false, server, ...patience } },
      longTier('e2e', 120_000),
      longTier('webrtc', 240_000),
      longTier('mutants', 900_000),
      longTier('torment', 120_000),
    ],
  },
});
