import { duration, type Problem, similarTo, size } from '../../autopilot/document/index.ts';
import { failure, type Result, success } from '../../base/index.ts';
import {
  type AppPlan,
  domainsMax,
  instancesMax,
  type Job,
  memoryBytesDefault,
  parseSchedule,
  startMsMost,
  stopMsDefault,
  stopMsMost,
  variablePattern,
} from '../index.ts';
import type { Count, StoredService } from '../service/index.ts';
import { AppDocument, type Field, type Open, type ReadValue, type Value } from './appDocument.ts';
import { backlogProblem, readBacklog } from './backlogField.ts';
import { containerFields, imageCountIn, withLiteralCommand } from './containers/containerFields.ts';
import { tcpFields, tcpProblem } from './containers/tcpFields.ts';
import { hasFolder, keepProblem, readKeep } from './keepField.ts';
import {
  commandLengthMax,
  goalMsMax,
  goalMsMin,
  memoryBytesMax,
  memoryBytesMin,
  pathLengthMax,
  valueLengthMax,
} from './limits.ts';
import type { PlanFiles } from './packageJson.ts';
import { isWithin } from './paths.ts';
import { postgresFields } from './postgresFields.ts';
import { checkReferences, optionalSecretsOf } from './referencesField.ts';
import { requestLimitFields, requestLimitProblem } from './requestLimitFields.ts';

/** The content of an application file. */
export interface AppFile extends AppPlan {
  /** Empty: that of the folder. */
  readonly name: string;
  /** Runs after the packages are installed, before the files are stored; empty: as in `package.json`. */
  readonly build: string;
}

export const appNamePattern = /^[a-z][a-z0-9-]{0,40}$/;
export const domainPattern = /^([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)*[a-z0-9]([a-z0-9-]*[a-z0-9])?$/;
const memory = size({ min: memoryBytesMin, max: memoryBytesMax });
const goal = duration({ min: goalMsMin, max: goalMsMax }, 's');
const grace = duration({ min: 0, max: stopMsMost }, 's');
const startTimeout = duration({ min: 1_000, max: startMsMost }, 's');

/** Advice for names from Compose files and other hosting platforms. */
const hints: Readonly<Record<string, string>> = {
  ports: 'An instance gets its port in the variable PORT. Remove the line.',
  port: 'An instance gets its port in the variable PORT. Remove the line.',
  volumes: 'Write keep: data for a folder that stays, or add a service with store: postgres.',
  deploy: 'Write instances and memory without deploy.',
  restart: 'Instances are always restarted. Remove the line.',
  env_file: 'Use environment, and selfman secrets set for what is secret.',
  networks: 'Services find each other with depends_on. Remove the line.',
};

const containerHints = {
  ...hints,
  ports: 'Use port for HTTP, and tcp for other public ports.',
  volumes: 'Write keep: /data for a folder that stays.',
};
const noFiles: PlanFiles = { has: () => false, read: () => '' };

/** A file while it is read. */
interface Reading {
  readonly document: AppDocument;
  readonly files: PlanFiles;
  readonly services: Open<StoredService>[];
  readonly jobs: Open<Job>[];
  hasReferences: boolean;
  /** Checks that need to know all services. */
  readonly later: (() => void)[];
}

/** The application in a file, or all its problems. */
export function parseAppFile(text: string, files = noFiles): Result<AppFile, readonly Problem[]> {
  const document = new AppDocument(text);
  const reading: Reading = { document, files, services: [], jobs: [], hasReferences: false, later: [] };
  const file: Open<Omit<AppFile, 'services' | 'jobs'>> = { name: '', build: '', prepare: '' };
  const fields: Record<string, Field> = {
    name: { read: take((name) => (appNamePattern.test(name) ? void (file.name = name) : namesAdvice)) },
    services: { read: (value) => readNamed(value, (name, group) => readService(reading, name, group)) },
    jobs: { read: (value) => readNamed(value, (name, group) => readJob(reading, name, group)) },
    build: { read: command((build) => (file.build = build)) },
    release: { read: command((prepare) => (file.prepare = prepare)), alsoCalled: ['migrate', 'prepare'] },
    shell: { read: take((text) => (text === 'bash' ? void (file.shell = text) : 'Use bash, or remove the line.')) },
    references: { read: take((text) => readReferences(text, reading)) },
  };
  document.readFields(document.root, '', fields, hintsBelow(document.root));
  for (const check of reading.later) check();

  const { services, jobs } = reading;
  if (services.length + jobs.length === 0 && document.problems.length === 0)
    document.root.report('The file has no services. Write services: { web: { command: npm start } }.');
  return document.problems.length === 0 ? success({ ...file, services, jobs }) : failure(document.problems);
}

function readReferences(text: string, reading: Reading): string | undefined {
  reading.hasReferences = /^true$/i.test(text);
  return /^(true|false)$/i.test(text) ? undefined : 'Use true or false.';
}

function addReferences(part: Part, environment: Value, { services, hasReferences }: Reading): void {
  if (!hasReferences) return;

  checkReferences(part, services, environment);
  part.references = optionalSecretsOf(part, services);
  if (part.container !== undefined) part.container = withLiteralCommand(part.container);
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

const namesAdvice = 'Use small letters, digits and dashes, a letter first.';

/** A single value. `use` returns why it is invalid. */
function take(use: (text: string) => string | undefined): ReadValue {
  return ({ text }) => (text === undefined || text === '' ? 'Write a single value.' : use(text));
}

function command(use: (text: string) => void): ReadValue {
  return take((text) =>
    text.length <= commandLengthMax ? void use(text) : `Use at most ${commandLengthMax} characters.`,
  );
}

function time({ parse, allowed }: typeof grace, use: (ms: number) => void): ReadValue {
  return take((text) => {
    const ms = parse(text);
    return ms === undefined ? `Use ${allowed}.` : void use(Number(ms));
  });
}

/** A group whose names people choose. */
function readNamed(group: Value, add: (name: string, value: Value) => void): string | undefined {
  const { entries } = group;
  if (entries === undefined) return 'Write names with their settings.';

  const seen = new Set<string>();
  for (const [name, value, at] of entries) {
    if (!appNamePattern.test(name)) value.report(`Invalid name ${name}. ${namesAdvice}`, at);
    else if (seen.has(name)) value.report(`${name} is there twice. Remove one of them.`, at);
    else add(name, value);
    seen.add(name);
  }

  return undefined;
}

type Part = Open<
  Pick<StoredService, 'name' | 'uses' | 'environment' | 'secrets' | 'references' | 'memoryBytes' | 'container'>
>;

/** The fields that services and jobs share. */
function commonFields(part: Part, reading: Reading): Record<string, Field> {
  const { services, later } = reading;

  return {
    depends_on: {
      alsoCalled: ['uses', 'links', 'needs'],
      read: (value) => {
        const { list } = value;
        if (list === undefined) return 'Write a list of services.';

        part.uses = list;
        later.push(() => {
          const others = services.map(({ name }) => name).filter((name) => name !== part.name);
          const unknown = list.find((name) => !others.includes(name));
          if (unknown !== undefined) value.report(`${part.name} depends on ${unknown}. ${known(unknown, others)}`);
        });

        return undefined;
      },
    },
    environment: {
      alsoCalled: ['env', 'variables'],
      read: (value) => {
        later.push(() => addReferences(part, value, reading));
        return readEnvironment(value, (all) => (part.environment = all));
      },
    },
    secrets: {
      read: ({ list }) =>
        list?.every((name) => variablePattern.test(name))
          ? void (part.secrets = list)
          : 'Write a list of names, such as [API_KEY]. selfman secrets set gives them their values.',
    },
    memory: {
      alsoCalled: ['mem_limit', 'ram'],
      read: take((text) => {
        const bytes = memory.parse(text);
        return bytes === undefined ? `Use ${memory.allowed}.` : void (part.memoryBytes = Number(bytes));
      }),
    },
  };
}

/** A group of names and values, or a list of lines such as `NAME=value`. */
function readEnvironment(value: Value, use: (all: Record<string, string>) => void): string | undefined {
  const lines = value.items?.map(({ exactText = '' }) => exactText.split(/=(.*)/s) as [string, string?]);
  const pairs = lines ?? value.entries?.map(([name, one]) => [name, one.exactText] as const);
  if (pairs === undefined) return 'Write names with their values.';

  for (const [name, text] of pairs) {
    if (!variablePattern.test(name)) return `${name} is no name of a variable.`;
    if (text === undefined || text.length > valueLengthMax) return `${name} needs a value in one line.`;
  }

  use(Object.fromEntries(pairs) as Record<string, string>);
  return undefined;
}

function known(name: string, others: readonly string[]): string {
  const similar = similarTo(
    name,
    others.map((other) => [other, other] as const),
  );
  if (similar !== undefined) return `Did you mean ${similar}?`;
  return others.length === 0 ? 'There is no other service.' : `There are ${others.join(', ')}.`;
}

function readService(reading: Reading, name: string, group: Value): void {
  const { document } = reading;
  const service: Open<StoredService> = { ...newService(name), path: name === 'web' ? '/' : '' };
  let kinds = imageCountIn(group);
  const be = (kind: StoredService['kind'], use: (text: string) => string | undefined): ReadValue =>
    take((text) => {
      kinds++;
      service.kind = kind;
      return use(text);
    });

  const fields: Record<string, Field> = {
    command: {
      alsoCalled: ['cmd', 'run', 'start', 'entrypoint'],
      read: be('program', (text) => void (service.command = text)),
    },
    static: { alsoCalled: ['files', 'folder', 'public'], read: be('files', (text) => readFolder(text, service)) },
    store: { alsoCalled: ['database'], read: be('store', (text) => readEngine(text, service)) },
    keep: { alsoCalled: ['volume', 'persist', 'mount', 'disk'], read: (value) => readKeep(value, service) },
    domains: { alsoCalled: ['domain', 'host', 'hosts', 'url'], read: (value) => readDomains(value, service) },
    path: {
      alsoCalled: ['route', 'prefix'],
      read: take((text) =>
        /^\/[^\s?#]*$/.test(text) && text.length <= pathLengthMax
          ? void (service.path = text)
          : 'Use a path such as /docs.',
      ),
    },
    instances: { alsoCalled: ['replicas', 'scale', 'count'], read: take((text) => readCount(text, service)) },
    goal: { alsoCalled: ['latency'], read: take((text) => readGoal(text, service)) },
    backlog: { alsoCalled: ['queue', 'queues'], read: (value) => addBacklog(reading, service, value) },
    check: {
      alsoCalled: ['healthcheck', 'health', 'healthz'],
      read: take((text) => readCheck(text, service)),
    },
    stop_grace_period: { read: time(grace, (ms) => (service.stopMs = ms)) },
    start_timeout: {
      alsoCalled: ['start_period', 'boot_timeout'],
      read: time(startTimeout, (ms) => (service.startMs = ms)),
    },
    isolation: {
      read: take((text) => (text === 'none' ? void (service.isolation = 'none') : 'Use none, or remove the line.')),
    },
    fallback: { read: take((text) => void (service.fallback = text.replace(/^\//, ''))) },
    ...postgresFields(service),
    ...commonFields(service, reading),
    ...tcpFields(service),
    ...requestLimitFields(service),
    ...containerFields(service, group, reading.files),
  };
  document.readFields(group, ` in service ${name}`, fields, service.container ? containerHints : hints);
  if (service.protocol && group.entries?.every(([one]) => one !== 'path')) service.path = '';
  if (service.path === '' && service.domains.length > 0) service.path = '/';
  if (service.kind === 'files' && group.entries?.every(([one]) => one !== 'path')) service.path = '/';
  if (kinds !== 1 && !document.isMisread)
    group.report(
      `Service ${name} needs one of command, image, dockerfile, static and store${kinds === 0 ? '' : `, and has ${kinds}`}.`,
    );
  addService(reading, service, group);
}

/** Adds a service, and checks it against the earlier ones. */
function addService({ services }: Reading, service: Open<StoredService>, group: Value): void {
  const others = [...services];
  const { name } = service;
  services.push(service);

  // The default path of web is for requests, which a database cannot answer.
  if (service.engine !== undefined) service.path = '';
  if (hasFolder(service) && group.entries?.every(([one]) => one !== 'instances'))
    service.instances = { min: 1, max: 1 };
  if (service.engine !== undefined && group.entries?.some(([one]) => one === 'instances'))
    group.report(`A database has three copies if there are enough peers. Remove instances from ${name}.`);
  if (service.engine === undefined && service.postgres !== undefined)
    group.report(`Only store: postgres has version, extensions and settings. Remove them from ${name}.`);

  const problem = keepProblem(service, others) ?? tcpProblem(service, others) ?? requestLimitProblem(service);
  if (problem !== undefined) group.report(problem);

  const other = others.find((one) => routesOf(one).some((route) => routesOf(service).includes(route)));
  if (other !== undefined)
    group.report(`The services ${other.name} and ${name} serve the same path. Give one of them another path.`);
}

function readEngine(text: string, service: Open<StoredService>): string | undefined {
  if (/^postgres(ql)?$/i.test(text)) service.engine = 'postgres';
  else if (text !== 'redis') return 'Use redis or postgres.';
  return undefined;
}

function addBacklog({ document, services, later }: Reading, service: Open<StoredService>, value: Value): undefined {
  service.backlog = readBacklog(document, value, service.name);
  later.push(() => {
    const problem = backlogProblem(service, services);
    if (problem !== undefined) value.report(problem);
  });
}

/** Where a service is found: its domains, or that of the application, each with its path. */
export function routesOf({ path, domains }: StoredService): readonly string[] {
  return path === '' ? [] : (domains.length === 0 ? [''] : domains).map((domain) => domain + path);
}

/** A service with all defaults. */
export function newService(name: string): StoredService {
  return {
    name,
    kind: 'program',
    command: '',
    folder: '',
    path: '',
    domains: [],
    instances: { min: 2, max: 2 },
    goalMs: 0,
    check: '/',
    uses: [],
    environment: {},
    secrets: [],
    memoryBytes: memoryBytesDefault,
    stopMs: stopMsDefault,
    isolation: 'any',
    fallback: '',
  } as StoredService;
}

function readFolder(text: string, service: Open<StoredService>): string | undefined {
  const folder = text.replace(/^\.\//, '').replace(/\/$/, '') || '.';
  if (!isWithin(folder)) return 'Use a folder of the application, such as ./public.';
  service.folder = folder;
  return undefined;
}

function readDomains({ list }: Value, service: Open<StoredService>): string | undefined {
  const invalid = list?.find((domain) => !domainPattern.test(domain));
  const advice = 'Use host names in small letters, such as shop.example.org, without http:// and ports.';
  if (list === undefined) return advice;
  if (invalid !== undefined) return `${JSON.stringify(invalid.slice(0, pathLengthMax))} is no host name. ${advice}`;
  if (list.length > domainsMax) return `Too many domains. Use at most ${domainsMax} for a service.`;

  service.domains = list;
  return undefined;
}

function readCount(text: string, service: Open<StoredService>): string | undefined {
  const count = parseCount(text);
  return count === undefined ? countAdvice : void (service.instances = count);
}

export const countAdvice = `Use a number such as 3 or a range such as 2-10, from 1 to ${instancesMax}.`;

/** A number such as `3`, or a range such as `2-10`. */
export function parseCount(text: string): Count | undefined {
  const [, min = '', max = min] = /^(\d{1,4})(?:\s*-\s*(\d{1,4}))?$/.exec(text) ?? [];
  const count = { min: Number(min), max: Number(max) };
  return count.min >= 1 && count.min <= count.max && count.max <= instancesMax ? count : undefined;
}

function readGoal(text: string, service: Open<StoredService>): string | undefined {
  const ms = goal.parse(text.replace(/^p99\s*<=?\s*/i, ''));
  if (ms === undefined) return 'Use a time that 99 % of the answers keep, such as p99 < 250 ms.';
  service.goalMs = Number(ms);
  return undefined;
}

function readJob(reading: Reading, name: string, group: Value): void {
  const { document } = reading;
  const job: Open<Job> = {
    name,
    command: '',
    schedule: '',
    uses: [],
    environment: {},
    secrets: [],
    memoryBytes: memoryBytesDefault,
  };

  document.readFields(
    group,
    ` in job ${name}`,
    {
      command: { alsoCalled: ['run', 'cmd'], read: command((text) => (job.command = text)) },
      schedule: {
        alsoCalled: ['cron', 'at', 'every'],
        read: take((text) => {
          const parsed = parseSchedule(text);
          if (!parsed.ok) return `${parsed.error.charAt(0).toUpperCase()}${parsed.error.slice(1)}.`;
          // Peers of version 0.3 know only the other name.
          job.schedule = text.replace(/^@annually$/i, '@yearly');
          return undefined;
        }),
      },
      ...commonFields(job, reading),
    },
    { timezone: 'Schedules are in UTC. Remove the line.' },
  );

  for (const field of ['command', 'schedule'] as const)
    if (group.entries?.every(([one]) => one !== field) && !document.isMisread)
      group.report(`Job ${name} has no ${field}.`);

  reading.jobs.push(job);
}

function readCheck(text: string, service: { check: string; isCheckExplicit?: true | undefined }): string | undefined {
  if (!/^\/\S*$/.test(text)) return 'Use a path such as /healthz.';

  service.check = text;
  service.isCheckExplicit = true;
  return undefined;
}
