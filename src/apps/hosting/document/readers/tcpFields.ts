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

/** Reads `80` or `10000-10999`. */
export function parsePortRange(text: string): { readonly first: number; readonly count: number } | undefined {
  const ends = text.split('-').map(parsePort);
  const [first = 0, last = first] = ends;

  return ends.length > 2 || ends.includes(undefined) || first > last ? undefined : { first, count: last - first + 1 };
}

/** Reads `1883`, or `2222:22` with the public port first. Each may be a range. */
export function parsePublicPorts(text: string): readonly PublicPort[] | undefined {
  const ranges = text.split(':').map(parsePortRange);
  const [published, target = published] = ranges;
  if (ranges.length > 2 || ranges.includes(undefined) || published!.count !== target!.count) return undefined;

  const { first, count } = published!;
  return Array.from({ length: count }, (_, at) => ({ published: first + at, target: target!.first + at }));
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
  const advice = 'Write ports such as [1883] or [10000-10999], or ["2222:22"] for an image.';

  // An empty list hides the `ports` of a Compose file.
  const mayBeEmpty = isContainer && items !== undefined;
  if (list === undefined || (list.length === 0 && !mayBeEmpty)) return advice;

  const ports: PublicPort[] = [];
  for (const text of list) {
    const named = parsePublicPorts(text);
    if (named === undefined) return advice;
    if (ports.length + named.length > publicPortsMax) return `Use at most ${publicPortsMax} ports.`;

    ports.push(...named);
  }

  service.publicPorts = ports;
  if (isContainer) return undefined;

  service.protocol = 'tcp';
  service.publicPorts = ports.map(({ published }) => ({ published }));
  return list.join().includes(':') ? 'A command listens at the variable PORT. Write only the public port.' : undefined;
}
