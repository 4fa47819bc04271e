/** The long tests that every commit must pass. With the short tiers they must take less than 50 minutes on two slow cores. */
export const gateTests: readonly string[] = [
  // Journeys: deploy, upgrade from the last release, lose a machine, restore, recover from a total loss.
  'test/journeys/lifecycle.e2e.test.ts',
  'test/store/faults.e2e.test.ts',
  'test/backups/repository.e2e.test.ts',
  'test/containers/builds.e2e.test.ts',

  // Compatibility with released versions.
  'test/released/released.e2e.test.ts',
  'test/released/releasedNames.e2e.test.ts',
  'test/released/upgrade.e2e.test.ts',

  // Contracts with other programs, and with the manual.
  'test/redis/redisAnswers.e2e.test.ts',
  'test/redis/redisClients.e2e.test.ts',
  'test/security/confinement.e2e.test.ts',
  'test/security/secured.e2e.test.ts',
  'test/manual/samples.e2e.test.ts',
];
