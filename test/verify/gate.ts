/** The long tests that every commit must pass. With the short tiers they must take less than 50 minutes on two cores. */
export const gateTests: readonly string[] = [
  // Journeys: deploy, lose a machine, restore, upgrade from the last release, recover from a total loss.
  'test/apps/hosting.e2e.test.ts',
  'test/databases/dataTier.e2e.test.ts',
  'test/backups/repository.e2e.test.ts',
  'test/released/upgrade.e2e.test.ts',
];
