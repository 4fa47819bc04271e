/** The policy as a YAML document: its settings, their units, and its errors. */

export { documentOf } from './documentText.ts';
export { withoutLookalikes } from './lookalikes.ts';
export { duration, size } from './notation.ts';
export { parsePolicy } from './parsePolicy.ts';
export { plainYaml, withoutFences } from './pastedText.ts';
export { type Problem, quoted, textOfProblem } from './problem.ts';
export { maskedDocument, maskedSettings } from './secrets.ts';
export { changesBetween, settingsReport } from './settingsReport.ts';
export { similarTo } from './suggestion.ts';
export { isMisread, syntaxProblem } from './syntaxProblem.ts';
export { template } from './template.ts';
