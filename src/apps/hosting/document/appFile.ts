import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { type Problem, readYaml, YamlSource } from '../../../management/autopilot/document/index.ts';
import { type AppPlan, type Job, sleepWarningOf } from '../index.ts';
import type { StoredService } from '../service/index.ts';
import { AppDocument, fieldsFor, type Value } from './appDocument.ts';
import { newJob } from './defaults.ts';
import type { Reading } from './fieldRow.ts';
import { appFields, jobFields } from './fields.ts';
import type { PlanFiles } from './packageJson.ts';
import { planProblemsOf } from './planProblems.ts';
import { readServiceGroup } from './serviceGroup.ts';

/** The content of an application file. */
export interface AppFile extends AppPlan {
  /** Empty: that of the folder. */
  readonly name: string;
  /** Runs after the packages are installed, before the files are stored; empty: as in `package.json`. */
  readonly build: string;
}

export interface ParsedAppFile extends AppFile {
  /** The settings without effect. They do not prevent a deployment. */
  readonly warnings: readonly Problem[];
}

const noFiles: PlanFiles = { has: () => false, read: () => '' };
const jobHints = { timezone: 'Schedules are in UTC. Remove the line.' };

/** Returns the application in a file, or all its problems. */
export function parseAppFile(text: string, files = noFiles): Result<ParsedAppFile, readonly Problem[]> {
  return readYaml(text, (source) => {
    const document = new AppDocument(source);
    const file = readApp(document, files);
    if (document.problems.length === 0) checkPlan(file, document.root);

    const warning = sleepWarningOf(file);
    if (warning !== undefined) document.warn(document.root.get('sleep')!.at, warning);

    return { value: { ...file, warnings: document.warnings }, problems: document.problems };
  });
}

/** The problems of a file and of its overlay. */
export interface OverlayProblems {
  readonly ofFile: readonly Problem[];
  readonly ofOverlay: readonly Problem[];
}

/** Returns the application of an environment, without the public ports of the file. The file alone must be valid. */
export function parseWithOverlay(
  text: string,
  overlayText: string,
  files: PlanFiles,
): Result<{ readonly file: AppFile; readonly withOwnDomains: readonly string[] }, OverlayProblems> {
  const [document, overlay] = [text, overlayText].map((one) => new AppDocument(new YamlSource(one, 'single'))) as [
    AppDocument,
    AppDocument,
  ];
  if (overlay.root.entries === undefined) overlay.root.report(`Expected a group, not ${overlay.root.shown}.`);

  const root = document.root.with(overlay.root);
  const file = readApp(document, files, root);
  const isValid = (): boolean => document.problems.length + overlay.problems.length === 0;
  if (isValid()) checkPlan(file, root);
  if (!isValid()) return failure({ ofFile: document.problems, ofOverlay: overlay.problems });

  const isOwn = (service: StoredService, field: string): boolean =>
    overlay.root.get('services')?.get(service.name)?.get(field) !== undefined;
  const services = file.services.map((one) => (isOwn(one, 'tcp') ? one : { ...one, publicPorts: undefined }));
  const withOwnDomains = services.filter((one) => isOwn(one, 'domains')).map(({ name }) => name);

  return success({ file: { ...file, services }, withOwnDomains });
}

function readApp(document: AppDocument, files: PlanFiles, root = document.root): AppFile {
  const services: StoredService[] = [];
  const jobs: Job[] = [];
  const reading: Reading = {
    document,
    files,
    services,
    hasReferences: undefined,
    later: [],
    onService: (name, group) => services.push(readServiceGroup(name, group, reading)),
    onJob: (name, group) => jobs.push(readJob(name, group, reading)),
  };

  const file = { name: '', build: '', prepare: '' };
  document.readFields(root, '', fieldsFor(appFields, file, reading), hintsBelow(root));
  for (const check of reading.later) check();

  return { ...file, services, jobs };
}

function readJob(name: string, group: Value, reading: Reading): Job {
  const { document } = reading;
  const job = newJob(name);
  document.readFields(group, ` in job ${name}`, fieldsFor(jobFields, job, reading), jobHints);

  const missing = ['command', 'schedule'].find((field) => group.get(field) === undefined);
  if (missing !== undefined && !document.isMisread) group.report(`Job ${name} has no ${missing}.`);

  return job;
}

/** Reports an empty plan, and each setting that a peer would refuse. */
function checkPlan(plan: AppPlan, root: Value): void {
  if (plan.services.length + plan.jobs.length === 0)
    root.report('The file has no services. Write services: { web: { command: npm start } }.');

  for (const { names, text } of planProblemsOf(plan)) {
    const nearest = names.reduce((group, name) => group.get(name) ?? group, root);
    nearest.report(text);
  }
}

/** Returns advice for names that belong to an empty group above them. */
function hintsBelow(root: Value): Readonly<Record<string, string>> {
  const hints: Record<string, string> = {};
  let above = '';
  for (const [name, value] of root.entries ?? []) {
    if (name === 'services' || name === 'jobs') above = value.entries?.length === 0 ? name : '';
    else if (above !== '' && !value.text) hints[name.toLowerCase()] = `Indent it below ${above}.`;
  }
  return hints;
}
