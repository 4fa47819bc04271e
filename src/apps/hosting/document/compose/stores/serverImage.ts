import { expand, postgresMajorMin } from '../../../index.ts';
import {
  type Container,
  imageNameOf,
  isInitMount,
  isPostgresImage,
  type Mount,
  type StoredService,
  settingsInCommand,
} from '../../../service/index.ts';

/** The settings of a service that decide whether it can be managed. A `Draft` has them. */
export interface Candidate {
  readonly service: StoredService;
  readonly container: Container;
  readonly environment: ReadonlyMap<string, { readonly text?: string | undefined }>;
  readonly templates: { readonly values: ReadonlyMap<string, string> };
}

/** Its purpose is to change the major version of its files. */
const upgraderName = 'pgautoupgrade';
/** The indexes of their extensions do not reach a standby. */
const unreplicatedNames = /^(paradedb|pgvecto-rs)$/;
/** They may know only the hashes of passwords, and the gate needs the passwords. */
const poolerNames = /^(pgbouncer|pgcat|pgpool|odyssey|supavisor)$/;
const usualDataPattern = /^\/var\/lib\/postgresql(\/data|\/\d+(\/docker)?)?$/;

/** The values of variables with which a server would differ from a managed one. */
const unmanageableValues = { POSTGRES_INITDB_WALDIR: /./, POSTGRES_INITDB_ARGS: /--wal|-X/, PGPORT: /^(?!5432$)./ };

/** A derived image is known by the variables and the volume of the official one. */
export function seemsToBePostgres({ container, environment }: Candidate): boolean {
  const name = imageNameOf(container.source);
  const hasVariables = [...environment.keys()].some((key) => key.startsWith('POSTGRES_'));
  const hasVolume = container.mounts.some(({ target }) => usualDataPattern.test(target));

  return isPostgresImage(container.source) || (hasVariables && hasVolume && name !== upgraderName);
}

/** Returns why the settings of a service rule out a database that is managed in its image; undefined if they do not. */
export function serverImageProblem(candidate: Candidate, others: readonly Candidate[]): string | undefined {
  const { container, environment } = candidate;
  if (taggedMajorOf(candidate) < postgresMajorMin) return `it is older than version ${postgresMajorMin}`;
  if (container.waitsFor !== undefined) return 'it depends on other services';
  if (unreplicatedNames.test(imageNameOf(container.source))) return 'its indexes do not reach a standby';

  const pooler = others.find((one) => poolerNames.test(imageNameOf(one.container.source)));
  if (pooler !== undefined && environment.get('POSTGRES_HOST_AUTH_METHOD')?.text !== 'trust')
    return `${pooler.service.name} may log in with the hash of a password`;

  for (const [name, pattern] of Object.entries(unmanageableValues))
    if (pattern.test(environment.get(name)?.text ?? '')) return `it sets ${name}`;

  const foreign = container.mounts.find((mount) => !isManageable(mount, environment.get('PGDATA')?.text));
  if (foreign !== undefined) return `it mounts ${foreign.target}`;

  const settings = settingsInCommand(commandOf(candidate));
  return settings.ok ? undefined : settings.error;
}

/** Not a number if the tag names none. The peer asks the image itself. */
function taggedMajorOf({ container: { source } }: Candidate): number {
  return Number(/\b(?:postgres|postgis):(\d+)/.exec(source.kind === 'registry' ? source.reference : '')?.[1]);
}

/** Only the data directory has copies, and nothing else may lie in it. The trial would not see a mounted configuration. */
function isManageable(mount: Mount, dataFolder = '/var/lib/postgresql/data'): boolean {
  const { kind, target } = mount;
  if (isInitMount(mount)) return true;

  const holdsData = usualDataPattern.test(target) || `${dataFolder}/`.startsWith(`${target}/`);
  if (kind === 'volume') return holdsData && mount.deployed === undefined;

  return !holdsData && !target.startsWith(`${dataFolder}/`) && !/\.conf$|^\/etc\/postgresql\b/.test(target);
}

/** A secret is unknown here, and stands for itself. */
function commandOf({ container: { command = [] }, templates }: Candidate): readonly string[] {
  return command.map((template) => {
    const word = expand(template, (name) => templates.values.get(name) ?? name);
    return word.ok ? word.value : template;
  });
}
