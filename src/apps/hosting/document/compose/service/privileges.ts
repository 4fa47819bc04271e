import { refuse } from '../model/findings.ts';
import { isDefault } from '../model/keys.ts';
import type { Setting } from '../model/setting.ts';
import type { Draft, ReadKey } from './draft.ts';

const noDevices = privilege('a container gets no devices of its host');
const ownNamespaces = 'each container has its own namespaces';

/** The keys that ask for rights on the host. Many programs need those only for a part of their work. */
export const privilegeKeys: Readonly<Record<string, ReadKey>> = {
  privileged: privilege('it would give control of the host'),
  devices: noDevices,
  device_cgroup_rules: noDevices,
  gpus: noDevices,
  sysctls: privilege('all containers have the same runtime and kernel settings'),
  network_mode: readNamespace,
  pid: readNamespace,
  ipc: readNamespace,
};

/** Refuses a setting, unless the operator has chosen to do without it. */
export function dropOrRefuse(setting: Setting, { remembered, findings }: Draft, problem: string): void {
  if (!remembered.dropsPrivileges) refuse(setting, `${problem}. Remove it, or add --drop-privileges.`);

  findings.note(setting, `${problem}. It runs without that`);
}

/** Unlike other rights, the socket is often what a program is for, so its loss gets a warning. */
export function dropDockerSocket(setting: Setting, draft: Draft): void {
  const { remembered, findings, service } = draft;
  const problem = 'The Docker socket is not supported: it would give control of the host';
  if (!remembered.dropsPrivileges) refuse(setting, `${problem}. Remove it, or add --drop-privileges.`);

  draft.hasLostSocket = true;
  findings.note(
    setting,
    `warning: ${service.name} runs without the Docker socket, so it cannot see or start containers`,
  );
}

function privilege(reason: string): ReadKey {
  return (setting, draft) => {
    if (!isDefault(setting)) dropOrRefuse(setting, draft, `${setting.key} is not supported: ${reason}`);
  };
}

/** The namespace of another container is no privilege. It may be a VPN that must not be bypassed. */
function readNamespace(setting: Setting, draft: Draft): void {
  const problem = `${setting.key} is not supported: ${ownNamespaces}`;

  if (setting.text === 'host') dropOrRefuse(setting, draft, problem);
  else if (!isDefault(setting)) refuse(setting, `${problem}. Remove it.`);
}
