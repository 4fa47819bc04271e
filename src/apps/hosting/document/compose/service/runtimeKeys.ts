import { stopMsMost } from '../../../index.ts';
import { defaultCapabilities } from '../../../service/index.ts';
import { containerSchema } from '../../containers/containerSchema.ts';
import { at, type Setting } from '../model/setting.ts';
import { checked, entriesOf, flagOf, invalid, itemsOf, millisecondsOf, textOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';
import { dropOrRefuse } from './privileges.ts';

/** The keys for the user, the rights and the life cycle of a container. */
export const runtimeKeys: Readonly<Record<string, ReadKey>> = {
  platform: field('platform', platformOf, 'Use a platform of Linux, such as linux/amd64.'),
  user: field('user', (setting) => textOf(setting).replace(/:$/, ''), 'Use USER or USER:GROUP.'),
  group_add: field('extraGroups', (list) => itemsOf(list).map(textOf), 'Use names or numbers of groups.'),
  working_dir: field('workingFolder', textOf, 'Use an absolute path.'),
  hostname: field('hostname', textOf, 'Use at most 64 letters, digits, dots and dashes.'),
  extra_hosts: (group, draft) => field('extraHosts', () => hostsOf(group, draft), 'Write NAME=ADDRESS.')(group, draft),
  stop_signal: field('stopSignal', textOf, 'Use a signal such as SIGQUIT.'),
  read_only: field('isReadOnly', flagOf),
  init: field('hasInit', flagOf),
  stdin_open: field('hasOpenInput', flagOf),
  tty: readTerminal,
  stop_grace_period: (setting, { service }) => (service.stopMs = millisecondsOf(setting, stopMsMost)),
  restart: readRestart,
  cap_drop: dropCapabilities,
  cap_add: addCapabilities,
  security_opt: (list, draft) => draft.findings.each(itemsOf(list), (option) => readSecurityOption(option, draft)),
};

/** Returns the reader of a key that fills one field. An empty text, zero and false leave the default. */
export function field(
  name: keyof typeof containerSchema.shape,
  read: (setting: Setting) => unknown,
  advice = '',
): ReadKey {
  return (setting, { container }) => {
    const value = read(setting);
    if (value)
      Object.assign(container, { [name]: checked<unknown>(setting, containerSchema.shape[name], value, advice) });
  };
}

function platformOf(setting: Setting): string {
  const platform = textOf(setting)
    .toLowerCase()
    .replace(/x86[_-]64/, 'amd64')
    .replace('aarch64', 'arm64');
  return platform === 'linux' ? '' : platform.replace(/^(amd64|arm64)$/, 'linux/$1');
}

function hostsOf(group: Setting, { findings }: Draft): Record<string, string> {
  const pairs = entriesOf(group).flatMap((host) => {
    const address = textOf(host.items?.[0] ?? host);
    if (address !== 'host-gateway') return [[host.key, address.replace(/^\[(.*)\]$/, '$1')]];

    findings.note(host, `${host.key} gets no address, because a container cannot reach its host`);
    return [];
  });

  return Object.fromEntries(pairs);
}

/** Files often ask for a terminal only to keep a shell from ending. */
function readTerminal(setting: Setting, { container, findings }: Draft): void {
  if (!flagOf(setting)) return;

  container.hasOpenInput = true;
  findings.note(setting, 'tty gives an open input, but no terminal');
}

function readRestart(setting: Setting, { service, container, definition }: Draft): void {
  const policy = textOf(setting);
  if (!/^(|no|false|always|unless-stopped|on-failure(:\d+)?)$/.test(policy))
    invalid(setting, 'Use "no", always, on-failure or unless-stopped.');

  const isOverruled = at(definition, 'deploy', 'restart_policy') !== undefined;
  if (/^(always|unless-stopped)$/.test(policy) && !isOverruled) container.mayComplete = undefined;
  if (/^(no|false)$/.test(policy) && !isOverruled) service.hasNoRestart = true;
}

function capabilityOf(setting: Setting): string {
  return textOf(setting).toUpperCase().replace(/^CAP_/, '');
}

function dropCapabilities(list: Setting, { container }: Draft): void {
  const dropped = itemsOf(list).map(capabilityOf);
  container.capabilities = dropped.includes('ALL') ? [] : defaultCapabilities.filter((one) => !dropped.includes(one));
}

function addCapabilities(list: Setting, draft: Draft): void {
  const added = itemsOf(list).map(capabilityOf);
  const beyond = added.filter((one) => !defaultCapabilities.includes(one));
  if (beyond.length > 0)
    dropOrRefuse(
      list,
      draft,
      `cap_add is not supported for ${beyond.join(', ')}: a container has at most Docker's default capabilities`,
    );

  const { container } = draft;
  container.capabilities &&= [...new Set([...container.capabilities, ...added.filter((one) => !beyond.includes(one))])];
}

function readSecurityOption(option: Setting, draft: Draft): void {
  const { container, findings } = draft;
  const text = textOf(option);

  if (/^no-new-privileges([:=]true)?$/.test(text)) container.hasNoNewPrivileges = true;
  else if (/^(no-new-privileges[:=]false|label[:=]disable)$/.test(text))
    findings.note(option, `${text} is the default`);
  else dropOrRefuse(option, draft, `security_opt is not supported for ${text}: all containers have the same profile`);
}
