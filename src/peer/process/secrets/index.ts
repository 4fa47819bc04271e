/** The secrets and variables of applications and of their releases. */

export { withNewestDatabasePasswords } from './databasePasswords.ts';
export { GeneratedSecrets } from './generatedSecrets.ts';
export {
  differingSecrets,
  listedSecrets,
  needsSecret,
  openSecrets,
  secretsAsIn,
  secretsForCopy,
} from './releaseSecrets.ts';
export { localVariablesOf, variableReportsOf, withSecretsAsVariables } from './releaseVariables.ts';
