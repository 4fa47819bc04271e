import { failure, type Result } from '../../../../base/index.ts';
import type { Mount, Replacement } from '../../../service/index.ts';
import { imageNameOf } from '../../containers/wellKnown.ts';
import { at } from '../model/setting.ts';
import { flagOf } from '../model/values.ts';
import type { Draft } from '../service/draft.ts';
import { postgresReplacement } from './postgresImage.ts';
import { redisReplacement } from './redisImage.ts';

const relatedPattern = /^(postgres(ql)?|postgis|pgvector|timescaledb|redis(-stack(-server)?|mod)?|valkey)$/;
const officialPattern =
  /^(?:(?:index\.)?docker\.io\/)?(?:(?:library\/)?(postgres|redis)|valkey\/(valkey))(?::(\d[\d.]*)?-?(?:latest|alpine[\d.]*|buster|bullseye|bookworm|trixie)?)?$/;

/** Marks an official image of PostgreSQL or Redis whose settings a managed store can meet, or notes why none can. */
export function markCandidate(draft: Draft, drafts: readonly Draft[]): void {
  const { service, container, definition, findings } = draft;
  const option = at(definition, 'x-selfman', 'store');
  if (!flagOf(option, relatedPattern.test(imageNameOf(container.source)))) return;

  const replacement = replacementOf(
    draft,
    drafts.filter((one) => one !== draft),
    option !== undefined,
  );
  if (replacement.ok) service.replacement = replacement.value;
  else if (option === undefined)
    findings.note(definition, `${service.name} stays a container, because ${replacement.error}`);
  else
    findings.report(option, `${service.name} cannot be a managed store, because ${replacement.error}. Remove store.`);
}

/** `isRequested`: the file accepts the version that Selfman has. */
function replacementOf(draft: Draft, others: readonly Draft[], isRequested: boolean): Result<Replacement, string> {
  const { source } = draft.container;
  const [, official, name = official, release] =
    officialPattern.exec(source.kind === 'registry' ? source.reference : '') ?? [];
  if (name === undefined) return failure('its image is a variant, or is not named by an official tag');

  const version = release === undefined ? undefined : Number.parseFloat(release);
  const reason = reasonToStay(draft, others) ?? (isRequested ? undefined : versionProblem(name, version));
  if (reason !== undefined) return failure(reason);

  return name === 'postgres'
    ? postgresReplacement(draft, others, version && Math.floor(version))
    : redisReplacement(draft);
}

function versionProblem(name: string, version: number | undefined): string | undefined {
  const advice = 'To replace it anyway: x-selfman: { store: true }';
  if (version === undefined) return `its tag names no version. ${advice}`;

  const isNewer = (name === 'redis' && version > 7.2) || (name === 'valkey' && version >= 9);
  return isNewer ? `version ${version} has modules or commands that the managed store lacks. ${advice}` : undefined;
}

function reasonToStay({ service, container, environment }: Draft, others: readonly Draft[]): string | undefined {
  if (container.entrypoint !== undefined) return 'it has an entry point of its own';
  if (service.instances.max > 1) return 'it has replicas';
  if (service.publicPorts !== undefined || service.path !== '') return 'it is reached from outside';

  const foreign = container.mounts.find((mount) => !isPlain(mount, environment.get('PGDATA')?.text));
  if (foreign !== undefined) return `it mounts ${foreign.target}`;

  const volumesIn = (mounts: readonly Mount[]): string[] =>
    mounts.flatMap((one) => (one.kind === 'volume' ? one.name : []));
  const sharer = others.find((one) =>
    volumesIn(one.container.mounts).some((name) => volumesIn(container.mounts).includes(name)),
  );
  return sharer && `it shares a volume with ${sharer.service.name}`;
}

/** Whether a mount holds only the data of the server, or a secret. */
function isPlain(mount: Mount, dataFolder = '/var/lib/postgresql/data'): boolean {
  if (mount.kind === 'text') return mount.target.startsWith('/run/secrets/');

  const isData = [dataFolder, '/data'].some((folder) => `${folder}/`.startsWith(`${mount.target}/`));
  return isData && mount.kind === 'volume' && mount.deployed === undefined;
}
