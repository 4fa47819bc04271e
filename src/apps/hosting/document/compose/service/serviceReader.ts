import type { Container } from '../../../service/index.ts';
import { newService } from '../../defaults.ts';
import { unlimitedMemoryBytes } from '../../limits.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { at, type Setting } from '../model/setting.ts';
import { normalisedName } from '../names.ts';
import type { Draft, Surroundings } from './draft.ts';
import { fileKeys } from './fileKeys.ts';
import { checkPullPolicy, readImageSource } from './imageKeys.ts';
import { readLabelFiles } from './labelFiles.ts';
import { addAlias, checkNetwork, networkKeys, readInternal } from './networkKeys.ts';
import { readOwnKeys } from './ownKeys.ts';
import { portKeys } from './portKeys.ts';
import { privilegeKeys } from './privileges.ts';
import { processKeys } from './processKeys.ts';
import { readKeys, resourceKeys } from './resourceKeys.ts';
import { runtimeKeys } from './runtimeKeys.ts';
import { Templates } from './templates.ts';
import { volumeKeys } from './volumeKeys.ts';

const readers = {
  ...processKeys,
  ...runtimeKeys,
  ...privilegeKeys,
  ...resourceKeys,
  ...portKeys,
  ...volumeKeys,
  ...fileKeys,
  ...networkKeys,
  label_file: readLabelFiles,
  'x-selfman': readOwnKeys,
};

const serviceKeys: Keys = {
  honoured: `${Object.keys(readers).join(' ')} image build depends_on links volumes_from labels profiles extends`,
  ignored: `annotations attach blkio_config cpu_count cpu_percent cpu_shares develop domainname exclude_from_hc
    logging mem_swappiness memswap_limit oom_kill_disable oom_score_adj pull_policy pull_refresh_after`,
  refused: {
    'it would give control of the host': 'use_api_socket',
    'each container has its own namespaces': 'uts userns_mode cgroup cgroup_parent',
    'all containers have the same runtime and kernel settings':
      'runtime isolation storage_opt credential_spec volume_driver',
    'the peers set up the network and its names': 'mac_address external_links',
    'only cpus limits the processor time': 'cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpuset',
    'a container runs only its command and its health check': 'pre_start post_start pre_stop',
    'it needs a plugin of Docker': 'provider models',
  },
};

/** Reads the keys of a service that do not depend on other services. */
export function readService(definition: Setting, surroundings: Surroundings): Draft {
  const draft = newDraft(definition, surroundings);
  const { findings, service, container, templates } = draft;

  checkKeys(definition, serviceKeys, findings);
  findings.attempt(() => readImageSource(draft));
  findings.attempt(() => checkPullPolicy(draft));
  readKeys(definition, readers, draft);
  findings.each([definition.key, container.hostname ?? ''], (alias) => addAlias(draft, definition, alias));
  if (at(definition, 'networks') === undefined) checkNetwork('default', draft);
  findings.attempt(() => readInternal(draft));

  const names = [...draft.environment.keys()].sort();
  const templateOf = (name: string): string =>
    findings.attempt(() => templates.of(draft.environment.get(name)!, `environment ${name}`)) ?? '';
  service.environment = Object.fromEntries(names.map((name) => [name, templateOf(name)]));

  return draft;
}

function newDraft(definition: Setting, surroundings: Surroundings): Draft {
  const name = normalisedName(definition.key, 'service');
  const container: Container = {
    source: { kind: 'registry', reference: '' },
    mounts: [],
    mayComplete: true,
    hasOnlyOwnVariables: true,
    hasNoMemoryLimit: true,
  };

  return {
    ...surroundings,
    definition,
    service: { ...newService(name), memoryBytes: unlimitedMemoryBytes, container },
    container,
    templates: new Templates(name),
    environment: new Map(),
    fileLabels: new Map(),
    ports: [],
    binds: [],
  };
}
