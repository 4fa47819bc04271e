import { z } from 'zod';
import { sleepTime } from '../../../management/autopilot/document/index.ts';
import {
  domainsMax,
  healthyMsDefault,
  instancesMax,
  isReservedSecret,
  type Job,
  keeperStartMsDefault,
  partsMax,
  postgresMajorMin,
  previewSleepAfterMs,
  priorityMax,
  releaseWatchMs,
  startMsDefault,
  startMsMost,
  variablePattern,
} from '../index.ts';
import { allowedExtensions } from '../service/index.ts';
import type { AppFile } from './appFile.ts';
import {
  containerSchema,
  hostNameSchema,
  mountTargetSchema,
  portSchema,
  replacementSchema,
} from './containers/containerSchema.ts';
import { newService, siteInstances } from './defaults.ts';
import type { FieldHelp, FieldTable, Open, OpenPart, ServiceRow } from './fieldRow.ts';
import {
  bodyBytesMax,
  commandLengthMax,
  entriesMax,
  keptPathsMax,
  mountsMax,
  nameLengthMax,
  pathLengthMax,
  publicPortsMax,
  ratesMax,
  secretsMax,
  valueLengthMax,
} from './limits.ts';
import { isWithin } from './paths.ts';
import { readCopies, readPlainHttp } from './readers/accessFields.ts';
import { backlogSchema, readBacklog } from './readers/backlogField.ts';
import { basicAuthSchema, readBasicAuth } from './readers/basicAuthField.ts';
import { readDockerfile, readImage, readPort, readTemporary } from './readers/containerFields.ts';
import {
  healthyTime,
  keepSize,
  memorySize,
  readCommand,
  readGoal,
  readInstances,
  readIsolation,
  readStartTimeout,
  startTime,
  stopTime,
} from './readers/instanceFields.ts';
import { areApart, isKeepable, readKeep, readWithoutPoints } from './readers/keepField.ts';
import { localPortsSchema, readLocalPorts } from './readers/localPortsField.ts';
import { appNamePattern, readName, readNamed } from './readers/names.ts';
import { postgresSchema, readExtensions, readSettings, readStore, readVersion } from './readers/postgresFields.ts';
import { rateSchema, readBodySize, readRates } from './readers/requestLimitFields.ts';
import { readPriority } from './readers/resourceFields.ts';
import {
  readCheck,
  readCompress,
  readDomains,
  readPath,
  reasonToIgnoreCheck,
  urlPathSchema,
} from './readers/routeFields.ts';
import { readSchedule } from './readers/scheduleField.ts';
import { amountInto, commandInto, wordInto } from './readers/singleValues.ts';
import { readFallback, readRoot } from './readers/siteFields.ts';
import { readProtocol, readPublicPorts } from './readers/tcpFields.ts';
import {
  readBuildSecrets,
  readDependencies,
  readEnvironment,
  readReferences,
  readSecrets,
} from './readers/variableFields.ts';

export const nameSchema = z.string().regex(appNamePattern);
const shortText = z.string().max(pathLengthMax);
export const variableSchema = shortText.regex(variablePattern);
const command = z.string().max(commandLengthMax);
const count = z.number().int().min(1).max(instancesMax);
const keptPath = shortText.refine(isKeepable);
const publicPort = z.object({ published: portSchema, target: portSchema.optional() });
const extraAddress = z.object({ domain: hostNameSchema, path: urlPathSchema, port: portSchema.optional() });
const postgres = postgresSchema.optional();
const container = containerSchema.optional();

const defaults = newService('web');
const codeKinds = ['process', 'container'] as const;
const instanceKinds = [...codeKinds, 'static'] as const;

/** The settings that services and jobs share. */
const partFields = {
  depends_on: {
    alsoCalled: ['uses', 'links', 'needs'],
    read: readDependencies,
    stored: { uses: z.array(nameSchema).max(partsMax) },
    example: '[db, cache]',
    default: 'none',
    help: 'The services whose addresses it gets, as `DB_URL` for `db`. A store also sets `DATABASE_URL` or `REDIS_URL`.',
  },
  environment: {
    alsoCalled: ['env', 'variables'],
    read: readEnvironment,
    stored: { environment: z.record(z.string(), z.string().max(valueLengthMax)) },
    example: '{ LOG_LEVEL: info }',
    default: 'none',
    help: 'Variables, as names with their values or as a list of `NAME=value`. Leave out `PORT` for a process: its peer sets that.',
  },
  secrets: {
    read: readSecrets,
    stored: {
      secrets: z.array(shortText).max(secretsMax),
      references: z.array(variableSchema).max(secretsMax).optional(),
    },
    example: '[STRIPE_KEY]',
    default: 'none',
    help: 'The secrets that it gets as variables. `selfman secrets set` stores their values.',
  },
  memory: {
    alsoCalled: ['mem_limit', 'ram'],
    read: amountInto('memoryBytes', memorySize),
    stored: { memoryBytes: z.number().int().min(0) },
    example: '1 GB',
    default: memorySize.print(defaults.memoryBytes),
    help: `The memory of one instance, run or database server: ${memorySize.allowed}.`,
  },
} satisfies FieldTable<OpenPart>;

/**
 * The settings of a service. Do not reorder the rows: their order is that of the stored fields, and `withUnchanged`
 * compares services as JSON text.
 */
export const serviceFields: Readonly<Record<string, ServiceRow>> = {
  store: {
    kinds: ['redis', 'postgres'],
    alsoCalled: ['database'],
    read: readStore,
    stored: { kind: z.enum(['program', 'files', 'store']), engine: z.literal('postgres').optional() },
    example: 'postgres',
    default: 'none',
    help: '`redis` for keys in the store of the system, or `postgres` for a [database](../operate/databases.md).',
  },
  version: {
    kinds: ['postgres'],
    read: readVersion,
    stored: { postgres },
    example: '17',
    default: 'the highest that most peers have',
    help: `The major version, from ${postgresMajorMin} on. A later one needs \`deploy --upgrade-postgres\`.`,
  },
  extensions: {
    kinds: ['postgres'],
    read: readExtensions,
    stored: { postgres },
    example: '[vector]',
    default: 'none',
    help: `The extensions to create, among ${allowedExtensions.toSorted().join(', ')}.`,
  },
  settings: {
    kinds: ['postgres'],
    alsoCalled: ['parameters'],
    read: readSettings,
    stored: { postgres },
    example: '{ work_mem: 16MB }',
    default: 'none',
    help: 'Parameters of the server. Only [some](databases.md#settings) can be set.',
  },
  keep: {
    kinds: codeKinds,
    alsoCalled: ['volume', 'persist', 'mount', 'disk'],
    read: readKeep,
    stored: {
      keep: keptPath.optional(),
      keepList: z.object({ paths: z.array(keptPath).max(keptPathsMax).refine(areApart) }).optional(),
    },
    example: 'uploads',
    default: 'none',
    help: 'One or more [folders that outlive the instance](../operate/folders.md). A container needs absolute paths.',
  },
  image: {
    kinds: ['container'],
    read: readImage,
    stored: {
      container,
      // Only a Compose file gives these three.
      replacement: replacementSchema.optional(),
      hasNoRestart: z.literal(true).optional(),
      mayBeDatabase: z.literal(true).optional(),
      aliases: z.array(hostNameSchema).max(entriesMax).optional(),
    },
    example: 'nginx:1.27',
    default: 'none',
    help: 'The [image](../operate/containers.md): a name in a registry, `oci-archive:FILE` or `docker-archive:FILE`.',
  },
  dockerfile: {
    kinds: ['container'],
    alsoCalled: ['build'],
    read: readDockerfile,
    stored: { container },
    example: 'Dockerfile',
    default: 'none',
    help: 'The file from which the image is built. The context is the folder of the application.',
  },
  port: {
    kinds: ['container'],
    isInCompose: true,
    read: readPort,
    stored: { container },
    example: '3000',
    default: 'the port that the image declares',
    help: 'The port in the container that gets requests. A process listens at the variable `PORT` instead.',
  },
  protocol: {
    kinds: codeKinds,
    read: readProtocol,
    stored: { protocol: z.literal('tcp').optional() },
    example: 'tcp',
    default: '`http`; `tcp` for a process with `tcp`',
    help: 'With `tcp`, an instance gets no HTTP requests, and is ready when it accepts connections.',
  },
  tcp: {
    kinds: codeKinds,
    isInCompose: true,
    read: readPublicPorts,
    stored: { publicPorts: z.array(publicPort).max(publicPortsMax).optional() },
    example: '[1883]',
    default: 'none',
    help: 'The TCP ports that every peer opens, or ranges such as `10000-10999`. For a container, `"2222:22"` leads from the public port 2222 to 22.',
  },
  command: {
    kinds: codeKinds,
    alsoCalled: ['cmd', 'run', 'start', 'entrypoint'],
    read: readCommand,
    stored: { command },
    example: 'node server.js',
    default: 'for a container, that of the image',
    help: 'A shell runs it in the folder of the release. A container takes a line or a list of words, without a shell.',
  },
  static: {
    kinds: ['static'],
    alsoCalled: ['files', 'folder', 'public'],
    read: readRoot,
    stored: { folder: shortText.refine(isWithin) },
    example: './public',
    default: 'none',
    help: 'The folder whose files are served.',
  },
  path: {
    kinds: instanceKinds,
    isInCompose: true,
    alsoCalled: ['route', 'prefix'],
    read: readPath,
    stored: { path: shortText },
    example: '/docs',
    default: '`/` for `web`, a static site or a service with `domains`',
    help: 'The service gets the requests at and below this path. The longest path wins. Without a path, only other services reach it.',
  },
  check: {
    kinds: codeKinds,
    isInCompose: true,
    reasonToIgnore: reasonToIgnoreCheck,
    alsoCalled: ['healthcheck', 'health', 'healthz'],
    read: readCheck,
    stored: { check: shortText, isCheckExplicit: z.literal(true).optional() },
    example: '/healthz',
    default: `\`${defaults.check}\``,
    help: 'The path of the health check. A status from 500 on fails it. If the file sets the path, a status from 400 on fails a new release.',
  },
  fallback: {
    kinds: ['static'],
    read: readFallback,
    stored: { fallback: shortText.refine(isWithin) },
    example: 'index.html',
    default: 'status 404',
    help: 'The file that is served for paths that do not exist.',
  },
  domains: {
    kinds: instanceKinds,
    isInCompose: true,
    alsoCalled: ['domain', 'host', 'hosts', 'url'],
    read: readDomains,
    stored: {
      domains: z.array(shortText).max(domainsMax),
      // Only options and labels give these.
      extraAddresses: z.array(extraAddress).min(1).max(domainsMax).optional(),
    },
    example: '[shop.example.org]',
    default: 'none',
    help: `Up to ${domainsMax} [host names](../operate/app-requests.md) besides that of the application. Case is ignored. Use Punycode, and no wildcards.`,
  },
  instances: {
    kinds: instanceKinds,
    alsoCalled: ['replicas', 'scale', 'count'],
    read: readInstances,
    stored: { instances: z.object({ min: count, max: count }) },
    example: '2-10',
    default: `${defaults.instances.min}; ${siteInstances.min} for a static site`,
    help: `A number or a range, up to ${instancesMax}. Without \`goal\` or \`backlog\`, the lower number runs.`,
  },
  goal: {
    kinds: instanceKinds,
    alsoCalled: ['latency'],
    read: readGoal,
    stored: { goalMs: z.number().min(0) },
    example: 'p99 < 250 ms',
    default: 'none',
    help: 'Autoscaling by latency: the time within which 99 % of the requests should be answered.',
  },
  backlog: {
    kinds: instanceKinds,
    alsoCalled: ['queue', 'queues'],
    read: readBacklog,
    stored: { backlog: backlogSchema.optional() },
    example: '{ keys: [waiting], per_instance: 50 }',
    default: 'none',
    help: 'Autoscaling by queue length: one instance for each `per_instance` entries in the `keys` of the first Redis store in `depends_on`. It needs a range of `instances`, and no `goal`.',
  },
  rate_limits: {
    kinds: instanceKinds,
    isInCompose: true,
    alsoCalled: ['rate', 'rates', 'rate_limit', 'limit_req', 'throttle'],
    read: readRates,
    stored: { rates: z.array(rateSchema).max(ratesMax).optional() },
    example: '{ POST /login: 10 per minute }',
    default: 'none',
    help: `The [rates](../operate/overload.md) at which one client may send requests, for up to ${ratesMax} paths.`,
  },
  max_body_size: {
    kinds: instanceKinds,
    isInCompose: true,
    alsoCalled: ['body', 'max_body', 'body_size', 'body_limit', 'client_max_body_size'],
    read: readBodySize,
    stored: { bodyBytesMax: z.number().int().min(1).max(bodyBytesMax).optional() },
    example: '10 MB',
    default: 'no limit',
    help: 'The maximum size of the body of a request.',
  },
  basic_auth: {
    kinds: instanceKinds,
    isInCompose: true,
    alsoCalled: ['auth', 'basicauth', 'auth_basic', 'htpasswd', 'password'],
    read: readBasicAuth,
    stored: { basicAuth: basicAuthSchema.optional() },
    example: '{ alice: { secret: ALICE_PASSWORD } }',
    default: 'open to everyone',
    help: 'The users that [may reach it](requests.md#passwords), each with a secret or an htpasswd hash.',
  },
  plain_http: {
    kinds: instanceKinds,
    isInCompose: true,
    read: readPlainHttp,
    stored: { allowsPlainHttp: z.literal(true).optional() },
    example: 'true',
    default: '`false`',
    help: 'With `true`, `basic_auth` also works without HTTPS, as in a private network.',
  },
  stop_grace_period: {
    kinds: codeKinds,
    read: amountInto('stopMs', stopTime),
    stored: { stopMs: z.number().min(0) },
    example: '30s',
    default: stopTime.print(defaults.stopMs),
    help: `The time between SIGTERM and SIGKILL: ${stopTime.allowed}.`,
  },
  start_timeout: {
    kinds: codeKinds,
    isInCompose: true,
    alsoCalled: ['start_period', 'boot_timeout'],
    read: readStartTimeout,
    stored: { startMs: z.number().min(0).max(startMsMost).optional() },
    example: '10m',
    default: `${startTime.print(startMsDefault)}; ${startTime.print(keeperStartMsDefault)} for the next release of a process with \`keep\``,
    help: `The time for an instance to become ready: ${startTime.allowed}. Without it, [a slow start](apps.md#slow-starts) may get more.`,
  },
  isolation: {
    kinds: ['process', 'static', 'postgres'],
    read: readIsolation,
    stored: { isolation: z.enum(['any', 'none']) },
    example: 'none',
    default: 'the best that the machine has',
    help: '`none` turns off the [isolation](../operate/app-isolation.md), and needs an administrator. A database stays isolated where that is possible.',
  },
  local_ports: {
    kinds: ['process', 'static'],
    read: readLocalPorts,
    stored: { localPorts: localPortsSchema.optional() },
    example: '[25, 3306]',
    default: 'none',
    help: 'Further [ports of the machine](../operate/app-isolation.md#reach-a-port-of-the-server) that it may reach, `link-local` for those addresses, or `all`. A build has those of all services, and a job those of the first process. It needs an administrator.',
  },
  depends_on: { ...partFields.depends_on, kinds: instanceKinds },
  environment: { ...partFields.environment, kinds: codeKinds },
  secrets: { ...partFields.secrets, kinds: codeKinds },
  memory: { ...partFields.memory, kinds: [...instanceKinds, 'postgres'] },
  keep_limit: {
    kinds: codeKinds,
    isInCompose: true,
    alsoCalled: ['quota', 'volume_size', 'disk_size'],
    read: amountInto('keepLimitBytes', {
      ...keepSize,
      allowed: `a size with a unit, such as 10 GB: ${keepSize.allowed}`,
    }),
    stored: { keepLimitBytes: z.number().int().min(0).optional() },
    example: '10 GB',
    default: 'the free space of the disk',
    help: `The most that the files in its [volume](folders.md#space) may take: ${keepSize.allowed}.`,
  },
  compress: {
    kinds: instanceKinds,
    isInCompose: true,
    alsoCalled: ['compression', 'gzip', 'brotli', 'encode'],
    read: readCompress,
    stored: { isUncompressed: z.literal(true).optional() },
    example: 'false',
    default: '`true`',
    help: 'With `false`, the ingress does not [compress](requests.md#compression) its responses.',
  },
  temporary: {
    kinds: ['container'],
    isInCompose: true,
    alsoCalled: ['tmpfs', 'ephemeral', 'scratch'],
    read: readTemporary,
    stored: { temporaryPaths: z.array(mountTargetSchema).max(mountsMax).optional() },
    example: '[/var/cache/nginx]',
    default: 'none',
    help: 'The `VOLUME` paths of the image that get no [volume](../operate/containers.md#volumes). Each instance has its own files there, and they end with it.',
  },
};

export const jobFields: FieldTable<Open<Job>> = {
  command: {
    alsoCalled: ['run', 'cmd'],
    read: commandInto('command'),
    stored: { command },
    example: 'node report.js',
    default: 'required',
    help: 'A shell runs it once at each time of the schedule.',
  },
  schedule: {
    alsoCalled: ['cron', 'at', 'every'],
    read: readSchedule,
    stored: { schedule: shortText },
    example: '"0 3 * * *"',
    default: 'required',
    help: 'Five fields as in a crontab, in UTC, or a name such as `@daily`.',
  },
  ...partFields,
};

/** The settings of a whole application that a Compose file has too, under `x-selfman` at its top. */
export const resourceFields = {
  copies: {
    read: readCopies,
    stored: {
      copies: z.object({ isPublic: z.literal(true).optional(), isOnline: z.literal(true).optional() }).optional(),
    },
    example: '{ online: true }',
    default: 'private and offline',
    help: 'For a [copy of the data](team.md#copies) of another application: `public` opens it without a password, and `online` lets it reach the outside.',
  },
  priority: {
    alsoCalled: ['importance', 'weight'],
    read: readPriority,
    stored: { priority: z.number().int().min(-priorityMax).max(priorityMax).optional() },
    example: '10',
    default: '0',
    help: `When [memory is short](../operate/resources.md#priorities), a higher one runs first: -${priorityMax} to ${priorityMax}.`,
  },
  sleep: {
    alsoCalled: ['idle', 'auto_stop', 'scale_to_zero'],
    read: amountInto('sleepAfterMs', sleepTime),
    stored: { sleepAfterMs: z.number().min(0).optional() },
    example: '15 min',
    default: `\`sleep\` of the policy; ${sleepTime.print(previewSleepAfterMs)} for a preview`,
    help: `The time without clients after which it [sleeps](../operate/resources.md#sleep): ${sleepTime.allowed}.`,
  },
  min_healthy_time: {
    alsoCalled: ['min_ready_seconds', 'settle', 'monitor'],
    read: amountInto('healthyMs', healthyTime),
    stored: { healthyMs: z.number().min(0).max(releaseWatchMs).optional() },
    example: '30s',
    default: healthyTime.print(healthyMsDefault),
    help: `How long new instances must [run without a restart](apps.md#crashes) until a deployment succeeds: ${healthyTime.allowed}.`,
  },
  without_points: {
    read: readWithoutPoints,
    stored: { withoutPoints: z.array(shortText).max(partsMax).optional() },
    example: '[web]',
    default: 'none',
    help: 'The services whose files the `release` command may change although [no restore point can have them](undo.md#changes-wait-for-their-point).',
  },
} satisfies FieldTable<Open<Pick<AppFile, 'copies' | 'priority' | 'sleepAfterMs' | 'healthyMs' | 'withoutPoints'>>>;

/** The settings at the top of `selfman.yaml`. */
export const appFields: FieldTable<Open<Omit<AppFile, 'services' | 'jobs'>>> = {
  name: {
    read: readName,
    stored: {},
    example: 'shop',
    default: 'the name of the folder',
    help: `Up to ${nameLengthMax} small letters, digits and dashes, a letter first. Services and jobs are named in the same way.`,
  },
  services: {
    read: (group, _file, reading) => readNamed(group, reading.onService),
    stored: {},
    example: '{ web: { command: npm start } }',
    default: 'none',
    help: `Up to ${partsMax} [services](#services), by name.`,
  },
  jobs: {
    read: (group, _file, reading) => readNamed(group, reading.onJob),
    stored: {},
    example: '{ report: { command: ./report, schedule: "@daily" } }',
    default: 'none',
    help: `Up to ${partsMax} [jobs](#jobs), by name.`,
  },
  build: {
    read: commandInto('build'),
    stored: {},
    example: 'make',
    default: 'the script `build` of `package.json`',
    help: 'The command that [builds](../operate/app-builds.md) the release, after its packages are installed.',
  },
  build_secrets: {
    read: readBuildSecrets,
    stored: {
      buildSecrets: z
        .array(variableSchema.refine((name) => !isReservedSecret(name)))
        .max(secretsMax)
        .optional(),
    },
    example: '[NPM_TOKEN]',
    default: 'none',
    help: 'The [secrets](../operate/app-builds.md#secrets) that `build` and the installation of packages get as variables.',
  },
  release: {
    alsoCalled: ['migrate', 'prepare'],
    read: commandInto('prepare'),
    stored: { prepare: command },
    example: 'node migrate.js',
    default: 'none',
    help: 'A command that runs once, before a new release gets requests.',
  },
  shell: {
    read: wordInto('shell', 'bash'),
    stored: { shell: z.literal('bash').optional() },
    example: 'bash',
    default: '`sh`',
    help: '`bash` runs the commands of services, jobs and `release` in that shell.',
  },
  references: {
    read: (value, _file, reading) => readReferences(value, reading),
    stored: {},
    example: 'true',
    default: 'none',
    help: 'With `true`, `$NAME` in a value of `environment` is replaced by that variable or secret, and `$$` is a dollar sign. With `false`, values stay as they are written. Without it, a value that looks like a reference is refused.',
  },
  ...resourceFields,
};

/** The settings that only `x-selfman` has. They guide the Compose reader, and are not stored. */
export const composeFields: Readonly<Record<string, FieldHelp>> = {
  public: {
    example: 'true',
    default: '`false`',
    help: '`true` opens the service to everyone, although [a label guards it](compose.md#labels-that-guard-a-service).',
  },
  store: {
    example: 'false',
    default: 'chosen by the image and its settings',
    help: '`false` runs an image of PostgreSQL or Redis as a container. `true` demands a managed store, also for a tag without a version. `host` demands the PostgreSQL of the peers instead of the image.',
  },
};
