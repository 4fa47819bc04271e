/** The formats that describe an application: `selfman.yaml`, a Compose file, a Dockerfile, a `Procfile`, or the usual files of its language. */

export { keepsPasswordsInFiles } from '../service/index.ts';
export { parseAddress } from './addressText.ts';
export { type AppFile, parseAppFile, parseWithOverlay } from './appFile.ts';
export { composeFileNames } from './compose/composeModel.ts';
export { readCompose } from './compose/composePlan.ts';
export type { ComposeProblem } from './compose/model/findings.ts';
export type { Location, ProjectFolder } from './compose/projectFolder.ts';
export { deployedServerProblem } from './compose/stores/candidates.ts';
export { planOfDockerfile } from './containers/dockerfilePlan.ts';
export { DockerIgnore } from './containers/dockerIgnore.ts';
export { newService } from './defaults.ts';
export { type RoutedPlan, withAddedDomain, withoutDomain } from './domainChanges.ts';
export { dropDomains, environmentPattern, overlayNamesOf, variantsOf } from './environment.ts';
export { adviceIn, commandsOf, type FoundPlan, planFrom, withBuild } from './folderPlan.ts';
export { isSameAddress, sharedPortIn, sharesPort } from './givenAddresses.ts';
export { baseDomainOf, type DomainOption, parseDomainOption, withDomains } from './givenDomains.ts';
export { textLengthMax } from './limits.ts';
export { hasRedisClient, type PlanFiles, packageProblemIn } from './packageJson.ts';
export { isBelow, isWithin } from './paths.ts';
export { planProblemsOf } from './planProblems.ts';
export { commitSchema, planSchema, valuesSchema } from './planSchema.ts';
export { parseProcfile } from './procfile.ts';
export { basicAuthProblem } from './readers/basicAuthField.ts';
export { countAdvice, parseCount } from './readers/instanceFields.ts';
export { appNamePattern } from './readers/names.ts';
