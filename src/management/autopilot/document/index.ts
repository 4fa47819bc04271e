/** The reader of all YAML files, and the policy as such a file: its settings, their units, and its errors. */

export { documentOf } from './documentText.ts';
export { sleepTime } from './fields.ts';
export { domainPattern, duration, type Notation, size } from './notation.ts';
export { parsePolicy, readPolicy } from './parsePolicy.ts';
export { withoutFences } from './pastedText.ts';
export { type Problem, quoted, textOfProblem } from './problem.ts';
export { missingLinesOf, type ReadPolicy, withProtectionsOf } from './protections.ts';
export { maskedDocument, maskedSettings } from './secrets.ts';
export { changesBetween, settingsReport } from './settingsReport.ts';
export { similarTo } from './suggestion.ts';
export { template } from './template.ts';
export { MaintenanceWindow } from './window.ts';
export { readYaml, YamlSource } from './yamlSource.ts';
