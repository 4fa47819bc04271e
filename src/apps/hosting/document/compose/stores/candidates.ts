import { failure, type Result } from '../../../../../foundation/base/index.ts';
import { expand } from '../../../index.ts';
import { imageNameOf, kindOf, type Mount, type Replacement, type StoredService } from '../../../service/index.ts';
import { at } from '../model/setting.ts';
import { flagOf } from '../model/values.ts';
import type { Draft } from '../service/draft.ts';
import { postgresReplacement } from './postgresImage.ts';
import { redisReplacement } from './redisImage.ts';
import { type Candidate, seemsToBePostgres, serverImageProblem } from './serverImage.ts';

const redisPattern = /^(redis(-stack(-server)?|mod)?|valkey)$/;
const officialPattern =
  /^(?:(?:index\.)?docker\.io\/)?(?:(?:library\/)?(postgres|redis)|valkey\/(valkey))(?::(\d[\d.]*)?-?(?:latest|alpine[\d.]*|buster|bullseye|bookworm|trixie)?)?$/;

/** Marks a PostgreSQL or a Redis whose settings a managed store can meet, or notes why none can. */
export function markCandidate(draft: Draft, drafts: readonly Draft[]): void {
  const { service, container, definition, findings } = draft;
  const option = at(definition, 'x-selfman', 'store');
  const isRedis = redisPattern.test(imageNameOf(container.source));
  const isOfHost = option?.text === 'host';
  if (!isOfHost && !flagOf(option, isRedis || seemsToBePostgres(draft))) return;

  const others = drafts.filter((one) => one !== draft);
  const replacement = replacementOf(draft, others, option !== undefined);
  if (replacement.ok) service.replacement = replacement.value;

  const needsNoImage = isRedis || isOfHost;
  const imageProblem = needsNoImage ? undefined : (reasonToStay(draft, others) ?? serverImageProblem(draft, others));
  if (!needsNoImage && imageProblem === undefined) service.mayBeDatabase = true;
  if (replacement.ok || service.mayBeDatabase) return;

  const reason = imageProblem ?? replacement.error;
  if (option === undefined) findings.note(definition, `${service.name} stays a container, because ${reason}`);
  else findings.report(option, `${service.name} cannot be a managed store, because ${reason}. Remove store.`);
}

/**
 * Returns why a deployed container cannot become a managed database; undefined if its settings allow that. `services`
 * and `secrets`: those of its release.
 */
export function deployedServerProblem(
  service: StoredService,
  services: readonly StoredService[],
  secrets: ReadonlyMap<string, string>,
): string | undefined {
  if (!service.container?.hasOnlyOwnVariables) return 'it is not from a Compose file. Use store: postgres and pg_dump';

  const candidate = candidateOf(service, secrets);
  if (!seemsToBePostgres(candidate)) return 'it is no PostgreSQL';

  const containers = services.filter((one) => one.name !== service.name && kindOf(one) === 'container');
  const others = containers.map((one) => candidateOf(one, secrets));
  return reasonToStay(candidate, others) ?? serverImageProblem(candidate, others);
}

function candidateOf(service: StoredService, values: ReadonlyMap<string, string>): Candidate {
  const variables = Object.entries(service.environment).map(([name, template]) => {
    const text = expand(template, (secret) => values.get(secret));
    return [name, { text: text.ok ? text.value : template }] as const;
  });

  return { service, container: service.container!, environment: new Map(variables), templates: { values } };
}

/** Returns a store that needs no image. `isRequested`: the file accepts the version that Selfman has. */
function replacementOf(draft: Draft, others: readonly Draft[], isRequested: boolean): Result<Replacement, string> {
  const { source, mounts } = draft.container;
  const [, official, name = official, release] =
    officialPattern.exec(source.kind === 'registry' ? source.reference : '') ?? [];
  if (name === undefined) return failure('its image is a variant, or is not named by an official tag');

  const version = release === undefined ? undefined : Number.parseFloat(release);
  const reason = reasonToStay(draft, others) ?? (isRequested ? undefined : versionProblem(name, version));
  if (reason !== undefined) return failure(reason);

  const foreign = mounts.find((mount) => !isPlain(mount, draft.environment.get('PGDATA')?.text));
  if (foreign !== undefined) return failure(`it mounts ${foreign.target}`);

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

function reasonToStay({ service, container }: Candidate, others: readonly Candidate[]): string | undefined {
  if (container.entrypoint !== undefined) return 'it has an entry point of its own';
  if (service.instances.max > 1) return 'it has replicas';
  if (service.publicPorts !== undefined || service.path !== '') return 'it is reached from outside';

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
