import { instancesMax } from '../../../index.ts';
import { cpusMax, memoryBytesMax } from '../../limits.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { at, type Setting } from '../model/setting.ts';
import { bytesOf, entriesOf, invalid, numberOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';
import { field } from './runtimeKeys.ts';

const readCpus = field('cpus', numberOf, `Use a number from 0.01 to ${cpusMax}.`);
const readProcesses = field('processesMax', (setting) => Math.max(0, numberOf(setting)), 'Use a whole number.');

const deployKeys: Keys = {
  honoured: 'replicas resources restart_policy',
  ignored: 'endpoint_mode labels placement rollback_config update_config',
  refused: { 'a service has a number of replicas': 'mode' },
};
const reservationKeys: Keys = {
  honoured: 'memory',
  ignored: 'cpus',
  refused: { 'a container gets no devices of its host': 'devices generic_resources' },
};

/** The keys for limits and for the number of instances. */
export const resourceKeys: Readonly<Record<string, ReadKey>> = {
  mem_reservation: readReservation,
  mem_limit: readMemoryLimit,
  cpus: readCpus,
  pids_limit: readProcesses,
  shm_size: field('sharedMemoryBytes', bytesOf, 'Use at most 1t.'),
  ulimits: field('ulimits', ulimitsOf, 'Use names such as nofile, with whole numbers.'),
  scale: readReplicas,
  deploy: readDeploy,
};

/** Calls the readers of the keys that a group has, in the order of the readers. */
export function readKeys(group: Setting | undefined, readers: Readonly<Record<string, ReadKey>>, draft: Draft): void {
  for (const [key, read] of Object.entries(readers)) {
    const setting = at(group, key);
    if (setting !== undefined) draft.findings.attempt(() => read(setting, draft));
  }
}

function memoryOf(setting: Setting): number {
  const bytes = bytesOf(setting);
  return bytes <= memoryBytesMax ? bytes : invalid(setting, 'Use at most 1t.');
}

function readReservation(setting: Setting, { service, container }: Draft): void {
  const bytes = memoryOf(setting);
  if (bytes > 0 && container.hasNoMemoryLimit) service.memoryBytes = bytes;
}

function readMemoryLimit(setting: Setting, { service, container }: Draft): void {
  const bytes = memoryOf(setting);
  if (bytes === 0) return;

  service.memoryBytes = bytes;
  container.hasNoMemoryLimit = undefined;
}

function ulimitsOf(group: Setting): object {
  const rangeOf = (one: Setting) => ({
    soft: numberOf(at(one, 'soft') ?? one),
    hard: numberOf(at(one, 'hard') ?? one),
  });
  return Object.fromEntries(entriesOf(group).map((one) => [one.key, rangeOf(one)]));
}

function readReplicas(setting: Setting, { service }: Draft): void {
  const count = numberOf(setting);
  if (!Number.isInteger(count) || count < 1 || count > instancesMax) invalid(setting, `Use 0 to ${instancesMax}.`);

  service.instances = { min: count, max: count };
}

function readDeploy(group: Setting, draft: Draft): void {
  const { findings } = draft;
  const limits = at(group, 'resources', 'limits');
  const reservations = at(group, 'resources', 'reservations');

  checkKeys(group, deployKeys, findings);
  checkKeys(at(group, 'resources'), { honoured: 'limits reservations' }, findings);
  checkKeys(limits, { honoured: 'memory cpus pids' }, findings);
  checkKeys(reservations, reservationKeys, findings);

  readKeys(group, { replicas: readReplicas, restart_policy: readRestartPolicy }, draft);
  readKeys(reservations, { memory: readReservation }, draft);
  readKeys(limits, { memory: readMemoryLimit, cpus: readCpus, pids: readProcesses }, draft);
}

function readRestartPolicy(group: Setting, { service, container, findings }: Draft): void {
  checkKeys(group, { honoured: 'condition', ignored: 'delay max_attempts window' }, findings);

  const condition = at(group, 'condition')?.text ?? '';
  if (!/^(no|none|on-failure)$/.test(condition)) container.mayComplete = undefined;
  if (/^(no|none)$/.test(condition)) service.hasNoRestart = true;
}
