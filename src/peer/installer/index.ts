/** Checks a package of Selfman, and installs it beside the running version. */

export { errorLineIn } from './errorLine.ts';
export { install } from './installerProcess.ts';
export { hashOf, inspectPackage } from './packageFile.ts';
