/** Checks the bodies of requests that name a repository or have pasted files. */
import { posix } from 'node:path';
import { z } from 'zod';
import {
  appNamePattern,
  environmentPattern,
  isWithin,
  parseDomainOption,
} from '../../../apps/hosting/document/index.ts';
import { previewsMaxLimit } from '../../../apps/hosting/index.ts';
import { attempt, failure, type Result, success } from '../../../foundation/base/index.ts';
import type { FilesRequest, PlanOptions, SourceRequest } from '../../../management/httpApi/index.ts';
import {
  pastedFilesMax,
  previewedNameLengthMax,
  previewValuesLengthMax,
  settingLengthMax,
  settingListMax,
} from './limits.ts';
import { parseRepositoryUrl } from './repositoryUrl.ts';

const line = z
  .string()
  .min(1, 'It is empty')
  .max(settingLengthMax)
  .regex(/^\P{Cc}*$/u, 'Use one line of text');

const path = line
  .transform((text) => posix.normalize(text).replace(/(?<=.)\/$/, ''))
  .refine((text) => isWithin(text) && !text.split('/').includes('.git'), 'Use a path within the project');

/** The rules of `git check-ref-format --branch`. */
const invalidBranch = /^[-/]|[\s~^:?*[\\]|\.\.|@\{|\/\/|(^|\/)\.|\.lock(\/|$)|[/.]$|^(@|HEAD)$/;

export function isBranchName(text: string): boolean {
  return line.safeParse(text).success && !invalidBranch.test(text);
}

const domain = line.superRefine((text, context) => {
  const option = parseDomainOption(text);
  if (!option.ok) context.addIssue({ code: 'custom', message: option.error.replace(/\.$/, '') });
});

const options = {
  domains: z.array(domain).max(settingListMax).optional(),
  format: z.enum(['compose', 'dockerfile']).optional(),
  composeFiles: z.array(path).max(settingListMax).optional(),
  profiles: z.array(line).max(settingListMax).optional(),
  hasPathsAsVolumes: z.boolean().optional(),
  dropsPrivileges: z.boolean().optional(),
  dropsVariables: z.boolean().optional(),
  environment: line.regex(environmentPattern, 'Use small letters, digits and dashes').optional(),
};

const sourceSchema = z.strictObject({
  ...options,
  url: line,
  branch: line.refine(isBranchName, 'Use the name of a branch, such as main').optional(),
  folder: path.transform((text) => (text === '.' ? undefined : text)).optional(),
  token: line.regex(/^[!-~]+$/, 'Use the token alone, without spaces').nullish(),
  api: line
    .regex(/^https?:\/\/[^\s/@?#]+(\/[^\s?#]*)?$/, 'Use an address such as https://git.example.org/api/v1')
    .refine((text) => URL.canParse(text), 'Use a valid URL')
    .transform((text) => text.replace(/\/+$/, ''))
    .optional(),
  previewsMax: z.int().min(0).max(previewsMaxLimit).optional(),
  previewValues: z.string().max(previewValuesLengthMax).optional(),
});

const filesSchema = z.strictObject({
  ...options,
  files: z
    .record(
      z.string().regex(/^(?!\.{1,2}$|\.git$)[\w.@+-]{1,200}$/),
      z.string().refine((text) => !text.includes('\0'), 'It has a zero byte'),
      { error: ({ code }) => (code === 'invalid_key' ? 'Use the name of a file, such as compose.yaml' : undefined) },
    )
    .refine((files) => Object.keys(files).length > 0, 'There is no file')
    .refine((files) => Object.keys(files).length <= pastedFilesMax, `Use at most ${pastedFilesMax} files`),
});

export function parseSourceRequest(app: string, json: string): Result<SourceRequest, string> {
  const parsed = parse(app, json, sourceSchema);
  if (!parsed.ok) return parsed;

  const { url, previewsMax, environment } = parsed.value;
  const repository = parseRepositoryUrl(url);
  if (!repository.ok) return repository;

  if (previewsMax && environment !== undefined)
    return failure('an environment has no previews. Turn them on for the application without it');
  if (previewsMax && app.length > previewedNameLengthMax)
    return failure(`the name of an application with previews has at most ${previewedNameLengthMax} characters`);

  return parsed;
}

export function parseFilesRequest(app: string, json: string): Result<FilesRequest, string> {
  return parse(app, json, filesSchema);
}

export function parsePlanRequest(app: string, json: string): Result<SourceRequest | FilesRequest, string> {
  const hasFiles = attempt(() => 'files' in JSON.parse(json));

  return hasFiles ? parseFilesRequest(app, json) : parseSourceRequest(app, json);
}

export function optionsIn(request: PlanOptions): PlanOptions {
  return Object.fromEntries(Object.entries(request).filter(([name]) => name in options));
}

function parse<T extends PlanOptions>(app: string, json: string, schema: z.ZodType<T>): Result<T, string> {
  if (!appNamePattern.test(app))
    return failure('the name is invalid. Use small letters, digits and dashes, a letter first');

  const parsed = schema.safeParse(attempt(() => JSON.parse(json)));
  if (!parsed.success) {
    const { path: place, message } = parsed.error.issues[0]!;
    return failure(`${place.length === 0 ? 'the body' : place.join('.')} is invalid. ${message}`);
  }

  const { environment } = parsed.data;
  return environment === undefined || app.endsWith(`-${environment}`)
    ? success(parsed.data)
    : failure(`the name of an application in the environment ${environment} ends with -${environment}`);
}
