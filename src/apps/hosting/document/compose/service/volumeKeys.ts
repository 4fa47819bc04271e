import { posix } from 'node:path';
import { quoted } from '../../../../../management/autopilot/document/index.ts';
import { anonymousVolumeOf } from '../../../index.ts';
import type { Mount } from '../../../service/index.ts';
import { mountSchema } from '../../containers/containerSchema.ts';
import { textLengthMax } from '../../limits.ts';
import { refuse } from '../model/findings.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { locationOf } from '../model/localFiles.ts';
import { at, membersOf, type Setting } from '../model/setting.ts';
import { bytesOf, checked, flagOf, itemsOf, modeOf, textOf } from '../model/values.ts';
import { volumeNameOf } from '../names.ts';
import type { Draft, ReadKey } from './draft.ts';
import { dropDockerSocket, dropOrRefuse } from './privileges.ts';
import { targetOf, type VolumeEntry, volumeEntryOf } from './volumeEntry.ts';

const declarationKeys: Keys = {
  honoured: 'name external',
  ignored: 'labels',
  refused: { 'the peers keep and copy volumes themselves': 'driver driver_opts' },
};

const systemPathPattern =
  /^\/((etc|usr|var)\/?)?$|^\/(dev|proc|sys|run|boot|lib|s?bin|usr\/(lib|s?bin|share)|var\/(run|lib\/docker)|etc\/(ssl|pki|hosts|passwd|group|machine-id|os-release))(\/|$)/;
const filePattern =
  /[^/]\.(conf|cnf|cfg|ini|json|ya?ml|toml|xml|env|pem|crt|key|sock|db3?|sqlite3?|sh|py|js|php|txt|log|sql)$|\/(\.env|Caddyfile)$/;

export const volumeKeys: Readonly<Record<string, ReadKey>> = {
  volumes: readVolumes,
  tmpfs: (list, draft) => draft.findings.each(itemsOf(list), (one) => readTmpfs(one, draft)),
};

/** It replaces an earlier mount with the same target. */
export function addMount({ container }: Draft, mount: Mount): void {
  container.mounts = [...container.mounts.filter(({ target }) => target !== mount.target), mount];
}

export function addText(draft: Draft, target: string, content: Setting, mode: number): void {
  const text = draft.templates.of(content, `file ${target}`, textLengthMax);
  addMount(draft, { kind: 'text', target, text, mode: mode & 0o777 });
}

function readVolumes(list: Setting, draft: Draft): void {
  const { findings } = draft;
  const entries = findings.each(itemsOf(list), (one) => volumeEntryOf(one, findings));
  const byTarget = new Map(entries.map((entry) => [entry.target, entry]));

  findings.each([...byTarget.values()], (entry) => {
    if (entry.type === 'volume') addVolume(entry, draft);
    else if (entry.type === 'bind') addBind(entry, draft);
    else if (entry.type === 'tmpfs') addTmpfs(entry.setting, entry.target, tmpfsOptionsOf(entry), draft);
    else refuse(entry.setting, `Mounts of the type ${entry.type} are not supported. Use volume, bind or tmpfs.`);
  });
}

function addVolume({ setting, source, target, isReadOnly, skipsImage }: VolumeEntry, draft: Draft): void {
  const { model, findings, service } = draft;
  const temporary = itemsOf(at(draft.definition, 'x-selfman', 'temporary')).map(textOf);
  if (source === '' && temporary.includes(target) && !draft.container.isReadOnly) return;
  if (source === '' && service.instances.max > 1)
    refuse(
      setting,
      `Replicas cannot keep ${target}. If its files may be lost, add x-selfman: { temporary: [${target}] }.`,
    );

  const declared = at(model, 'volumes', source);
  const external = at(declared, 'external');
  checkKeys(declared, declarationKeys, findings);
  if (external && !/^(false|no?|off)$/i.test(external.text ?? '') && !draft.volumes.includes(source))
    refuse(
      external,
      `The external volume ${source} does not exist here. Remove external to begin with an empty one, and fill that with selfman files put.`,
    );

  if (target.endsWith('/node_modules'))
    findings.note(setting, `as in Docker, ${target} keeps the packages of the first image, also after a new build`);

  const name = source || anonymousVolumeOf(service.name, target);
  const mount = { kind: 'volume', name, target, isReadOnly, skipsImage: skipsImage || undefined };
  addMount(draft, checked(setting, mountSchema, mount, 'Use the name of a volume, or a path that begins with ./'));
}

function addBind(entry: VolumeEntry, draft: Draft): void {
  const { setting, source: path, target, isReadOnly } = entry;
  const content = at(setting, 'content') ?? inlineContentOf(path, draft);
  if (content !== undefined) return addText(draft, target, content, content.text?.startsWith('#!') ? 0o755 : 0o644);

  if (/^\/etc\/(localtime|timezone)$/.test(path))
    return draft.findings.note(setting, `${path} of the host is not mounted. For another time zone, set TZ`);
  if (/(docker|podman|containerd)\.sock$/.test(path)) return dropDockerSocket(setting, draft);

  const isOfHost = /^[/~]/.test(path) && (path.startsWith('~') || draft.project.locate(path) === undefined);
  if (isOfHost && mayHoldData(path, target)) return addHostPath(entry, draft);
  if (isOfHost && systemPathPattern.test(posix.normalize(path)))
    return dropOrRefuse(setting, draft, `${quoted(path)} is a path of the host, outside of the project`);

  const source = { ...setting, text: path };
  if (locationOf(source, draft.project).kind === 'missing' && !flagOf(at(setting, 'bind', 'create_host_path'), true))
    refuse(setting, `There is no ${path}. Create it, or fix the path.`);

  draft.binds.push({ source, target, isReadOnly });
}

/** An empty folder cannot stand in for a file, or for a part of the running system. */
function mayHoldData(path: string, target: string): boolean {
  return !systemPathPattern.test(posix.normalize(path)) && ![path, target].some((one) => filePattern.test(one));
}

function addHostPath({ setting, source, target, isReadOnly }: VolumeEntry, draft: Draft): void {
  if (!draft.remembered.hasPathsAsVolumes)
    refuse(
      setting,
      `${quoted(source)} is a path of the host, outside of the project. Add --paths-as-volumes to make it an empty volume, or use a path within the project.`,
    );

  const name = volumeNameOf('host', posix.normalize(source).replaceAll(/^\/|\/$/g, ''));
  addMount(draft, { kind: 'volume', name, target, isReadOnly, skipsImage: true });
  draft.findings.note(setting, `${source} is the volume ${name}, which begins empty. selfman files put fills it`);
}

/** In Coolify's templates one service has the `content` of a file, and others may mount it too. */
function inlineContentOf(path: string, { model }: Draft): Setting | undefined {
  const entries = membersOf(at(model, 'services')).flatMap((service) => at(service, 'volumes')?.items ?? []);
  return at(
    entries.find((one) => at(one, 'source')?.text === path && at(one, 'content')),
    'content',
  );
}

function tmpfsOptionsOf({ setting, isReadOnly }: VolumeEntry): readonly string[] {
  const size = at(setting, 'tmpfs', 'size');
  const mode = at(setting, 'tmpfs', 'mode');

  return [
    ...(size ? [`size=${bytesOf(size)}`] : []),
    ...(mode ? [`mode=${modeOf(mode).toString(8)}`] : []),
    ...(isReadOnly ? ['ro'] : []),
  ];
}

function readTmpfs(setting: Setting, draft: Draft): void {
  const [path = '', options = ''] = textOf(setting).split(/:(.*)/s);
  addTmpfs(setting, targetOf(setting, path), options.split(',').filter(Boolean), draft);
}

function addTmpfs(setting: Setting, target: string, options: readonly string[], draft: Draft): void {
  const advice = 'Use options such as size=64m, mode=1777, uid=1000 or exec.';
  addMount(draft, checked(setting, mountSchema, { kind: 'tmpfs', target, options }, advice));
}
