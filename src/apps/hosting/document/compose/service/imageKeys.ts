import { quoted } from '../../../../../management/autopilot/document/index.ts';
import { imageSourceSchema } from '../../containers/containerSchema.ts';
import { imageAdvice, parseImage } from '../../containers/imageSource.ts';
import { entriesMax, textLengthMax } from '../../limits.ts';
import { refuse } from '../model/findings.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { fileOf, locationOf } from '../model/localFiles.ts';
import { at, membersOf, type Setting } from '../model/setting.ts';
import { checked, entriesOf, invalid, itemsOf, textOf } from '../model/values.ts';
import type { Draft } from './draft.ts';
import { declarationOf, privateContentOf } from './fileKeys.ts';
import { withValue } from './processKeys.ts';

const buildKeys: Keys = {
  honoured: 'context dockerfile dockerfile_inline args secrets target',
  ignored: 'cache_from cache_to labels no_cache no_cache_filter platforms provenance pull sbom shm_size tags ulimits',
  refused: {
    'a build gets only its context, its args and its secrets': 'additional_contexts ssh extra_hosts',
    'a build is isolated from its host': 'entitlements isolation network privileged',
  },
};

export function readImageSource(draft: Draft): void {
  const { definition, container, project } = draft;
  const build = at(definition, 'build') ?? sharedBuildOf(draft);
  if (build !== undefined) return readBuild(build, draft);

  const image = at(definition, 'image') ?? refuse(definition, `${definition.key} has no image and no build. Add one.`);
  const source = parseImage(textOf(image)) ?? invalid(image, imageAdvice);
  container.source = source;
  if (source.kind !== 'archive') return;

  const { path, kind } = locationOf({ ...image, text: source.path }, project);
  if (kind !== 'file') refuse(image, `There is no file ${quoted(path)}. Create it, or fix the path.`);
  container.source = { ...source, path };
}

/** An image that is meant to be local must not come from a registry, where its name may belong to a stranger. */
export function checkPullPolicy({ definition, container: { source } }: Draft): void {
  const policy = at(definition, 'pull_policy');
  const isPulledByName = source.kind === 'registry' && source.reference !== '' && !source.reference.includes('@');

  if (isPulledByName && (policy?.text === 'never' || policy?.text === 'build'))
    refuse(
      policy,
      `The peers have no local images, and would pull ${source.reference}. Add build, write image: oci-archive:FILE, or remove pull_policy to pull it.`,
    );
}

/** Finds the build of another service that gives its image the name that this one uses. */
function sharedBuildOf({ definition, model, variables }: Draft): Setting | undefined {
  const nameOf = (service: Setting): string =>
    at(service, 'image')?.text?.replace(/:latest$/, '') ?? `${variables.local('COMPOSE_PROJECT_NAME')}-${service.key}`;

  const builder = membersOf(at(model, 'services')).find(
    (one) => at(one, 'build') && nameOf(one) === nameOf(definition),
  );
  return at(builder, 'build');
}

function readBuild(build: Setting, draft: Draft): void {
  const { project, findings, templates, container } = draft;
  checkKeys(build, buildKeys, findings);

  const folder = at(build, 'context') ?? { ...build, text: '.' };
  const { path: context, kind } = locationOf(folder, project);
  if (kind !== 'folder') refuse(folder, `There is no folder ${quoted(context)}. Create it, or fix the path.`);

  const inline = at(build, 'dockerfile_inline');
  const named = at(build, 'dockerfile') ?? { ...folder, text: 'Dockerfile' };
  if (inline?.isPrivate)
    refuse(inline, 'The Dockerfile would store a local value. Pass it in args, and write $$ here.');

  const file = inline ? { path: undefined, text: textOf(inline) } : fileOf({ ...named, folder: context }, project);
  const given = entriesOf(at(build, 'args')).flatMap((one) => withValue(one, draft) ?? []);
  const args = Object.fromEntries(given.map((one) => [one.key, templates.of(one, `args ${one.key}`)]));
  const secrets = findings.each(itemsOf(at(build, 'secrets')), (entry) => secretOf(entry, draft));
  const target = at(build, 'target');

  const source = {
    kind: 'build',
    context,
    dockerfile: file.text,
    args,
    target: (target && textOf(target)) || undefined,
    ...(secrets.length > 0 && { secrets: Object.fromEntries(secrets.map(({ id, template }) => [id, template])) }),
  };
  const advice = `Use a Dockerfile of at most ${textLengthMax} characters, at most ${entriesMax} args and as many secrets, and the name of a stage.`;
  container.source = checked(build, imageSourceSchema, source, advice);
  project.addContext(context, file.path);
}

/** Returns the id of a mount, and its template. As with Docker, only the mount itself sets an owner and a mode. */
function secretOf(entry: Setting, draft: Draft): { readonly id: string; readonly template: string } {
  if (entry.entries) checkKeys(entry, { honoured: 'source target', ignored: 'uid gid mode' }, draft.findings);

  const id = textOf(at(entry, 'target') ?? at(entry, 'source') ?? entry);
  const declared = declarationOf(entry, draft);
  const content = at(declared, 'content') ?? privateContentOf(declared, draft);

  return { id, template: draft.templates.of({ ...content, isPrivate: true }, `build secret ${id}`, textLengthMax) };
}
