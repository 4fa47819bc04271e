import type { FilesRequest, PlanOptions, SourceReport, SourceRequest } from '../../../management/httpApi/index.ts';
import type { VariableEdit } from './variableEdits.ts';

const composeName = 'compose.yaml';

/** The content of the form for a deployment. An empty field stands for the default. */
export interface Draft {
  readonly kind: 'repository' | 'compose';
  readonly name: string;
  readonly url: string;
  readonly branch: string;
  readonly folder: string;
  readonly token: string;
  readonly previewsMax: string;
  readonly previewValues: string;
  /** The text of the Compose file. */
  readonly compose: string;
  /** With spaces or commas between them. */
  readonly domains: string;
  readonly hasPathsAsVolumes: boolean;
  readonly dropsPrivileges: boolean;
  readonly dropsVariables: boolean;
  readonly variables: readonly VariableEdit[];
  /**
   * The settings that the form keeps, although it has no field for them. `api` is not among them: the peer keeps it for
   * the same URL, and the former host must not get the token of another one.
   */
  readonly kept: {
    readonly source?: Pick<SourceRequest, 'format' | 'composeFiles' | 'profiles' | 'environment'>;
    readonly files?: FilesRequest['files'];
  };
}

export const emptyDraft: Draft = {
  kind: 'repository',
  name: '',
  url: '',
  branch: '',
  folder: '',
  token: '',
  previewsMax: '',
  previewValues: '',
  compose: '',
  domains: '',
  hasPathsAsVolumes: false,
  dropsPrivileges: false,
  dropsVariables: false,
  variables: [],
  kept: {},
};

export function draftOfSource(source: SourceReport): Draft {
  const { app, url, branch, folder = '', previewsMax, domains = [] } = source;
  const { format, composeFiles, profiles, environment } = source;

  return {
    ...emptyDraft,
    name: app,
    url,
    branch,
    folder,
    previewsMax: previewsMax === undefined ? '' : String(previewsMax),
    domains: domains.join(' '),
    hasPathsAsVolumes: source.hasPathsAsVolumes ?? false,
    dropsPrivileges: source.dropsPrivileges ?? false,
    dropsVariables: source.dropsVariables ?? false,
    kept: { source: { format, composeFiles, profiles, environment } },
  };
}

/** `files`: those that were pasted for the newest release, if any. */
export function draftOfFiles(name: string, files: FilesRequest['files']): Draft {
  const compose = files[composeNameIn(files)];

  return compose === undefined
    ? { ...emptyDraft, name }
    : { ...emptyDraft, kind: 'compose', name, compose, kept: { files } };
}

export function requestOf(draft: Draft): SourceRequest | FilesRequest {
  const { kind, kept, compose, url, branch, folder, token, previewsMax, previewValues } = draft;
  const options = optionsOf(draft);
  if (kind === 'compose') return { ...options, files: { ...kept.files, [composeNameIn(kept.files)]: compose } };

  return {
    ...kept.source,
    ...options,
    url: url.trim(),
    branch: branch.trim() || undefined,
    folder: folder.trim() || undefined,
    token: token.trim() || undefined,
    previewsMax: Number(previewsMax) || undefined,
    previewValues: previewValues || undefined,
  };
}

/** An option that is missing keeps the choice of the last deployment. */
function optionsOf({ domains, hasPathsAsVolumes, dropsPrivileges, dropsVariables }: Draft): PlanOptions {
  const names = domains.split(/[\s,]+/).filter(Boolean);

  return {
    domains: names.length > 0 ? names : undefined,
    hasPathsAsVolumes: hasPathsAsVolumes || undefined,
    dropsPrivileges: dropsPrivileges || undefined,
    dropsVariables: dropsVariables || undefined,
  };
}

function composeNameIn(files: FilesRequest['files'] = {}): string {
  return Object.keys(files).find((name) => /^(docker-)?compose\.ya?ml$/.test(name)) ?? composeName;
}
