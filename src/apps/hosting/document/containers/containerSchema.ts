import { z } from 'zod';
import { partsMax, postgresMajorMin } from '../../index.ts';
import { defaultCapabilities, volumeNamePattern } from '../../service/index.ts';
import {
  checkMsMax,
  cpusMax,
  entriesMax,
  longPathLengthMax,
  memoryBytesMax,
  mountsMax,
  pathLengthMax,
  portMax,
  publicPortsMax,
  resolverEntriesMax,
  textLengthMax,
  valueLengthMax,
  wordsMax,
} from '../limits.ts';
import { isWithin } from '../paths.ts';

const ulimitPattern =
  /^(as|core|cpu|data|fsize|locks|memlock|msgqueue|nice|nofile|nproc|rss|rtprio|rttime|sigpending|stack)$/;
const signalPattern =
  /^([1-9]|[1-5]\d|6[0-4]|(SIG)?(HUP|INT|QUIT|ILL|TRAP|ABRT|BUS|FPE|KILL|USR[12]|SEGV|PIPE|ALRM|TERM|CHLD|CONT|STOP|TSTP|URG|WINCH|IO|PWR|SYS|RTMIN(\+[12]?\d)?))$/i;
const tmpfsOptionPattern =
  /^(r[ow]|(no)?(exec|suid|dev|atime|diratime|relatime)|(size|nr_inodes)=\d{1,15}[kmgKMG%]?|mode=0?[0-7]{1,4}|[ug]id=\d{1,5})$/;
const referencePattern =
  /^(([a-zA-Z0-9][a-zA-Z0-9.-]*|\[[0-9a-fA-F:]+\])(:\d{1,5})?\/)?[a-z0-9][a-z0-9._-]*(\/[a-z0-9][a-z0-9._-]*)*(:\w[\w.-]{0,127})?(@sha256:[0-9a-f]{64})?$/;

export const portSchema = z.number().int().min(1).max(portMax);
export const hostNameSchema = z.string().regex(/^\w[\w.-]{0,252}$/);
export const variableNameSchema = z
  .string()
  .max(pathLengthMax)
  .regex(/^[^=\p{Cc}]+$/u);

const flag = z.literal(true).optional();
const word = z
  .string()
  .max(valueLengthMax)
  .refine((text) => !text.includes('\0'));
const words = z.array(word).max(wordsMax).optional();
const path = z
  .string()
  .max(longPathLengthMax)
  .regex(/^\P{Cc}+$/u);
const releasePath = path.refine(isWithin);
const time = z.number().min(0).max(checkMsMax).optional();
const ulimit = z.number().int().min(-1);
const deployed = z.object({ path: releasePath, hash: z.string().regex(/^[0-9a-f]{1,64}$/) });
const isShort = (record: object): boolean => Object.keys(record).length <= entriesMax;
const resolverList = (entry: z.ZodType<string>) => z.array(entry).min(1).max(resolverEntriesMax).optional();

/** The runtime mounts `/proc` and `/sys` itself. */
export const mountTargetSchema = path.regex(/^(?!\/(proc|sys)(\/|$))(\/(?!\.\.?(\/|$))[^/]+)+$/);

export const imageSourceSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('registry'), reference: z.string().max(longPathLengthMax).regex(referencePattern) }),
  z.object({ kind: z.literal('archive'), format: z.enum(['oci-archive', 'docker-archive']), path: releasePath }),
  z.object({
    kind: z.literal('build'),
    context: releasePath,
    dockerfile: z.string().max(textLengthMax),
    args: z.record(variableNameSchema, word).refine(isShort),
    target: hostNameSchema.optional(),
    secrets: z.record(variableNameSchema, word).refine(isShort).optional(),
  }),
]);

export const mountSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('volume'),
    target: mountTargetSchema,
    name: z.string().regex(volumeNamePattern),
    isReadOnly: z.boolean(),
    deployed: deployed.optional(),
    skipsImage: flag,
    part: z.object({ path: deployed.shape.path, isFile: z.boolean() }).optional(),
  }),
  z.object({ kind: z.literal('deployed'), target: mountTargetSchema, deployed, isReadOnly: z.boolean() }),
  z.object({
    kind: z.literal('text'),
    target: mountTargetSchema,
    text: z.string().max(textLengthMax),
    mode: z.number().int().min(0).max(0o777),
  }),
  z.object({
    kind: z.literal('tmpfs'),
    target: mountTargetSchema,
    options: z.array(z.string().regex(tmpfsOptionPattern)).max(entriesMax),
  }),
]);

/** A container as a client describes it. The peer adds `image`. */
export const containerSchema = z.strictObject({
  source: imageSourceSchema,
  platform: z
    .string()
    .regex(/^linux\/\w{1,16}(\/\w{1,8})?$/)
    .optional(),
  entrypoint: words,
  command: words,
  port: portSchema.optional(),
  tlsPort: portSchema.optional(),
  udpPorts: z
    .array(z.object({ target: portSchema, published: portSchema.optional() }))
    .max(publicPortsMax)
    .optional(),
  isInternal: flag,
  apartFrom: z.array(hostNameSchema).max(partsMax).optional(),
  mounts: z.array(mountSchema).max(mountsMax),
  check: z
    .object({
      test: words,
      intervalMs: time,
      timeoutMs: time,
      startPeriodMs: time,
      retries: z.number().int().min(0).optional(),
    })
    .optional(),
  waitsFor: z
    .array(z.object({ service: hostNameSchema, until: z.enum(['started', 'healthy', 'completed']) }))
    .max(partsMax)
    .optional(),
  mayComplete: flag,
  hasOnlyOwnVariables: flag,
  hasNoMemoryLimit: flag,
  user: z
    .string()
    .regex(/^[\w.-]{1,64}(:[\w.-]{1,64})?$/)
    .optional(),
  extraGroups: z
    .array(z.string().regex(/^[\w.-]{1,64}$/))
    .max(entriesMax)
    .optional(),
  workingFolder: path.startsWith('/').optional(),
  hostname: hostNameSchema.max(64).optional(),
  extraHosts: z
    .record(hostNameSchema, z.union([z.ipv4(), z.ipv6()]))
    .refine(isShort)
    .optional(),
  nameServers: resolverList(z.union([z.ipv4(), z.ipv6()])),
  searchDomains: resolverList(
    z
      .string()
      .max(253)
      .regex(/^\w[\w-]{0,62}(\.\w[\w-]{0,62})*\.?$/),
  ),
  resolverOptions: resolverList(z.string().regex(/^[a-z][a-z\d_-]{0,31}(:\d{1,5})?$/)),
  stopSignal: z.string().regex(signalPattern).optional(),
  cpus: z.number().min(0.01).max(cpusMax).optional(),
  processesMax: z.number().int().min(1).optional(),
  sharedMemoryBytes: z.number().int().min(1).max(memoryBytesMax).optional(),
  ulimits: z.record(z.string().regex(ulimitPattern), z.object({ soft: ulimit, hard: ulimit })).optional(),
  capabilities: z.array(z.enum(defaultCapabilities)).max(defaultCapabilities.length).optional(),
  isReadOnly: flag,
  hasNoNewPrivileges: flag,
  hasInit: flag,
  hasOpenInput: flag,
});

/** Such a name needs no escaping in SQL or in a URL, and is not that of the superuser. */
const postgresName = z.string().regex(/^(?!pg_|(public|none|template[01])$)[A-Za-z0-9][\w.-]{0,62}$/);
export const ownerSchema = z.object({
  role: postgresName,
  database: postgresName,
  sortsByLanguage: z.literal(true).optional(),
});

export const replacementSchema = z.discriminatedUnion('engine', [
  z.object({ engine: z.literal('redis'), password: word }),
  z.object({
    engine: z.literal('postgres'),
    password: word,
    owner: ownerSchema,
    version: z.number().int().min(postgresMajorMin).optional(),
  }),
]);
