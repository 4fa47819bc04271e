import { constants } from 'node:os';
import type { Container, UsedService } from '../../../hosting/index.ts';
import { addressesOf, type ContainerTask, systemVariables, type Variables, variablesOf } from '../../workload/index.ts';
import type { ImageConfig } from './images/manifest.ts';
import { fixedPorts } from './network/serviceSwitch.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const firstRealTimeSignal = 34;

/** `services`: the addresses on the machine, which become names with fixed ports. */
export function containerVariables(task: ContainerTask, services: ReadonlyMap<string, string>): Variables {
  const { hasOnlyOwnVariables, port } = task.container;
  if (hasOnlyOwnVariables) return variablesOf(task, {}, new Map());

  const local = addressesOf(task, services);
  const urls = new Map(task.uses.map((used) => [used.service, addressWithin(used, local.get(used.service)!)]));

  return variablesOf(task, { ...systemVariables(task, urls), ...(port && { PORT: String(port) }) }, urls);
}

function addressWithin({ service, port }: UsedService, address: string): string {
  const { protocol, host } = new URL(address);
  const kind = protocol.slice(0, -1) as keyof typeof fixedPorts;

  return address.replace(host, `${service}:${port ?? fixedPorts[kind]}`);
}

export function imageVariables({ Env = [] }: ImageConfig): Readonly<Record<string, string>> {
  const pairs = Env.filter((line) => line.includes('=')).map((line) => line.split(/=(.*)/s));
  return { PATH: defaultPath, ...Object.fromEntries(pairs) };
}

/** As with Docker, another entry point also drops the command of the image. A plain run uses neither. */
export function wordsOf(task: ContainerTask, config: ImageConfig, expand: Variables['expand']): readonly string[] {
  const given = task.kind === 'command' ? task.entryWords : [];
  if (given === undefined) return [task.shell ?? '/bin/sh', '-c', task.command];

  const { entrypoint, command = [] } = task.container;
  const ofImage = entrypoint?.length ? [] : (config.Cmd ?? []);
  const program = entrypoint?.join('') === '' ? [] : (entrypoint?.map(expand) ?? config.Entrypoint ?? []);
  const usual = command.length > 0 ? command.map(expand) : ofImage;
  const words = [...program, ...(given.length > 0 ? given : usual)];
  if (words.length === 0) throw new Error('neither its image nor its service has a command');

  return words;
}

/** Returns the number of a signal such as `SIGQUIT`, `QUIT`, `3` or `SIGRTMIN+3`. */
export function stopSignalOf({ stopSignal }: Container, { StopSignal }: ImageConfig): number {
  const name = (stopSignal ?? StopSignal ?? '').toUpperCase().replace(/^SIG/, '');
  const signals: Readonly<Record<string, number>> = constants.signals;
  if (/^RTMIN(\+\d+)?$/.test(name)) return firstRealTimeSignal + Number(name.slice('RTMIN'.length));

  return signals[`SIG${name}`] ?? (Number(name) || constants.signals.SIGTERM);
}
