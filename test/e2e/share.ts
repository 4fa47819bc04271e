/** End-to-end tests of over a minute, the longest first. Those of released versions and of lost machines always run. */
const longTests = [
  'backups/storeRestore',
  'wiki',
  'hosting',
  'hostedParts',
  'securedRotation',
  'containers/composeKeys',
  'operating',
  'health/health',
  'redisLibraries',
  'containers/isolation',
  'videoServer',
  'client',
  'firewalls',
  'console/console',
  'badDays',
  'viewer',
  'containers/builds',
];
const shares = 3;

/** The files that this run leaves to other runs: none, or two of three long ones if `E2E_SHARE` is 0 to 2. */
export function otherShares(): readonly string[] {
  const share = process.env['E2E_SHARE'];
  if (share === undefined) return [];

  return longTests.filter((_, i) => i % shares !== Number(share) % shares).map((name) => `test/e2e/${name}.test.ts`);
}
