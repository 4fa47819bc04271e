import {
  type AppPlan,
  type Container,
  expand,
  type ImageSource,
  type Mount,
  type Replacement,
  releaseValuePrefix,
  type Template,
} from '../../apps/hosting/index.ts';
import {
  type InstanceSpec,
  isPublic,
  kindOf,
  rangesOf,
  type StoredService,
  specOf,
  textOfRange,
} from '../../apps/hosting/service/index.ts';
import { shellWord } from '../../foundation/base/index.ts';
import { sleepTime } from '../../management/autopilot/document/index.ts';
import { counted } from '../core/format.ts';
import { lossTexts, outlookOf } from './outlook.ts';

/** A label and its text. Rows without a text are left out. */
type Row = readonly [label: string, text: string | undefined];

const labelWidth = 12;

/** Returns the lines that say what a plan would run. They contain no secret and no local value. */
export function planLines({
  services,
  jobs,
  prepare,
  buildSecrets,
  priority,
  sleepAfterMs,
}: AppPlan): readonly string[] {
  const isReachable = services.some((one) => isPublic(one) || one.publicPorts?.length);
  const isHidden = !isReachable && services.some((one) => kindOf(one) === 'process');

  return [
    ...services.flatMap(serviceLines),
    ...jobs.map(({ name, schedule, command }) => `${name}: a job at ${schedule}: ${command}`),
    ...(buildSecrets === undefined ? [] : [`secrets of the build: ${buildSecrets.join(', ')}`]),
    ...(prepare === '' ? [] : [`before each release: ${prepare}`]),
    ...(priority === undefined ? [] : [`priority: ${priority}`]),
    ...(sleepAfterMs === undefined ? [] : [`sleep: ${sleepTime.print(sleepAfterMs)}`]),
    ...(isHidden ? ['No service gets requests from outside: none is named web, or has a path or domains.'] : []),
  ];
}

function serviceLines(service: StoredService): readonly string[] {
  const { name, instances } = service;
  const spec = specOf(service);
  if (spec.kind === 'redis' || spec.kind === 'postgres')
    return [`${name}: managed ${spec.kind}`, ...linesOf(outlookRows(service))];

  const { route, publicPorts } = spec.access;
  const addresses = route && (route.domains.map((domain) => domain + route.path).join(', ') || route.path);
  const toPort = (port: number | string | undefined): string => (port === undefined ? '' : ` to port ${port}`);
  const isUnscaled = spec.scaling.kind === 'fixed' && instances.min < instances.max;
  const rows: readonly Row[] = [
    ...rowsOfKind(spec, service),
    ['HTTP', addresses && addresses + toPort(service.container?.port)],
    ...(service.extraAddresses ?? []).map(
      ({ domain, path, port = service.container?.port }): Row => ['HTTP', domain + path + toPort(port)],
    ),
    ['password', service.basicAuth && `for ${service.basicAuth.map((user) => user.name).join(', ')}`],
    ['HTTPS', service.container?.tlsPort ? `unread${toPort(service.container.tlsPort)}` : undefined],
    ...rangesOf(publicPorts).map(
      ({ published, target, count, protocol = 'tcp' }): Row => [
        protocol.toUpperCase(),
        textOfRange(published, count) + toPort(target && textOfRange(target, count)),
      ],
    ),
    ['scaling', isUnscaled ? `none without goal or backlog, so it stays at ${instances.min}` : undefined],
    ['variables', [...Object.keys(service.environment), ...service.secrets].join(', ')],
    ['also named', service.aliases?.join(', ')],
    ['apart from', service.container?.apartFrom?.join(', ')],
    ['local ports', service.localPorts?.join(', ')],
    ...outlookRows(service),
  ];

  return [
    `${name}: ${instances.min < instances.max ? `${instances.min} to ` : ''}${counted(instances.max, 'instance')}`,
    ...linesOf(rows),
  ];
}

function linesOf(rows: readonly Row[]): readonly string[] {
  return rows.flatMap(([label, text]) => (text ? `  ${label.padEnd(labelWidth)}${text}` : []));
}

function outlookRows(service: StoredService): readonly Row[] {
  const { reachableAt, onLoss } = outlookOf(service);

  return [
    ['reachable', reachableAt.length === 0 ? 'only within the application' : undefined],
    ['failover', lossTexts[onLoss]],
  ];
}

function rowsOfKind(spec: InstanceSpec, { references, replacement, mayBeDatabase }: StoredService): readonly Row[] {
  switch (spec.kind) {
    case 'process':
      return [
        ['command', spec.command],
        ['keeps', spec.keptPaths.join(', ')],
      ];
    case 'container':
      return [
        ...containerRows(spec.container, references !== undefined),
        mayBeDatabase
          ? ['runs as', 'managed PostgreSQL']
          : ['replaced by', replacement && replacementText(replacement)],
      ];
    case 'static':
      return [
        ['files', spec.root],
        ['fallback', spec.fallback],
      ];
  }
}

function containerRows(
  { source, entrypoint, command, mounts, waitsFor, isInternal }: Container,
  hasTemplates: boolean,
): readonly Row[] {
  const lineOf = (words: readonly Template[] = []): string =>
    words.map((word) => shellWord(hasTemplates ? masked(word) : word)).join(' ');

  return [
    ['image', sourceText(source)],
    ['entrypoint', lineOf(entrypoint)],
    ['command', lineOf(command)],
    ...mounts.map(
      (mount): Row => [
        'mount',
        `${mountText(mount)} at ${mount.target}${'isReadOnly' in mount && mount.isReadOnly ? ', read-only' : ''}`,
      ],
    ),
    ['network', isInternal && 'internal: it reaches only the other services'],
    ['waits for', waitsFor?.map(({ service, until }) => `${service} (${until})`).join(', ')],
  ];
}

function replacementText({ engine, version }: Replacement): string {
  return engine === 'redis'
    ? 'the managed Redis store'
    : `managed PostgreSQL, if a peer has ${version ? `version ${version}` : 'it'}`;
}

function masked(template: Template): string {
  const text = expand(template, (name) => (name.startsWith(releaseValuePrefix) ? '<local value>' : `<${name}>`));
  return text.ok ? text.value : template;
}

function sourceText(source: ImageSource): string {
  if (source.kind === 'build') return `built from ${source.context}`;
  return source.kind === 'archive' ? `${source.format}:${source.path}` : source.reference;
}

function mountText(mount: Mount): string {
  if (mount.kind === 'volume')
    return `${mount.part ? `${mount.part.path} in ` : ''}volume ${mount.name}${mount.deployed ? ` with the files of ${mount.deployed.path}` : ''}`;
  return mount.kind === 'deployed' ? mount.deployed.path : mount.kind;
}
