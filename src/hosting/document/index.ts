/** The formats that describe an application: `selfman.yaml`, a `Procfile`, or the usual files of its language. */

export { type AppFile, appNamePattern, countAdvice, newService, parseAppFile, parseCount } from './appFile.ts';
export { adviceIn, commandsOf, type FoundPlan, planFrom, withBuild } from './folderPlan.ts';
export { hasRedisClient, type PlanFiles, packageProblemIn } from './packageJson.ts';
export { planSchema, valuesSchema } from './planSchema.ts';
export { parseProcfile } from './procfile.ts';
export { literalValueNotes } from './referencesField.ts';
