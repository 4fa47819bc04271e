import { kindOf, type PublicPort, runsCode, type StoredService } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';
import { portSchema } from '../containers/containerSchema.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import { portMax, publicPortsMax } from '../limits.ts';

export const portAdvice = `Use a number from 1 to ${portMax}.`;

export function parsePort(text: string): number | undefined {
  return /^\d+$/.test(text) ? portSchema.safeParse(Number(text)).data : undefined;
}

/** Reads `1883`, or `2222:22` with the public port first. */
function parsePublicPort(text: string): PublicPort | undefined {
  const ports = text.split(':').map(parsePort);
  const [published, target = published] = ports;

  return published === undefined || ports.length > 2 || ports.includes(undefined) ? undefined : { published, target };
}

/** Returns why a service cannot have its protocol or its ports beside the other services; undefined if it can. */
export function tcpProblem(service: StoredService, others: readonly StoredService[]): string | undefined {
  const { name, protocol, path, publicPorts = [] } = service;
  if (protocol && !runsCode(service))
    return `Only a command or an image has protocol and tcp. Remove them from ${name}.`;
  if (protocol && path !== '') return `${name} does not speak HTTP, so it has no path and no domains. Remove them.`;

  const all = [...others, service].flatMap((one) => one.publicPorts ?? []).map(({ published }) => published);
  const twice = publicPorts.find(({ published }) => all.indexOf(published) !== all.lastIndexOf(published));
  return twice && `Port ${twice.published} is published twice. Give ${name} another one.`;
}

export function readProtocol({ text = '' }: Value, service: OpenService): Advice {
  if (/^tcp$/i.test(text)) service.protocol = 'tcp';
  return /^(tcp|http)$/i.test(text) ? undefined : 'Use http or tcp.';
}

export function readPublicPorts({ list, items }: FieldValue, service: OpenService): Advice {
  const isContainer = kindOf(service) === 'container';
  const ports = list?.flatMap((text) => parsePublicPort(text) ?? []) ?? [];

  // An empty list hides the `ports` of a Compose file.
  const mayBeEmpty = isContainer && items !== undefined;
  if (list === undefined || ports.length < list.length || (ports.length === 0 && !mayBeEmpty))
    return 'Write ports such as [1883], or ["2222:22"] for an image.';
  if (ports.length > publicPortsMax) return `Use at most ${publicPortsMax} ports.`;

  service.publicPorts = ports;
  if (isContainer) return undefined;

  service.protocol = 'tcp';
  service.publicPorts = ports.map(({ published }) => ({ published }));
  return list.join().includes(':') ? 'A command listens at the variable PORT. Write only the public port.' : undefined;
}
