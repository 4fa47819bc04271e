import { posix } from 'node:path';
import { anonymousVolumeOf, asTemplate } from '../../index.ts';
import type { Container, Mount, StoredService } from '../../service/index.ts';
import type { Field, Open, Value } from '../appDocument.ts';
import { mountsMax, textLengthMax } from '../limits.ts';
import type { PlanFiles } from '../packageJson.ts';
import { isWithin } from '../paths.ts';
import { splitCommand } from './commandWords.ts';
import { containerSchema, mountTargetSchema } from './containerSchema.ts';
import { imageAdvice, parseImage } from './imageSource.ts';
import { parsePort, portAdvice } from './tcpFields.ts';

/** Returns how many of the fields that make a service a container are in its group. */
export function imageCountIn({ entries = [] }: Value): number {
  return entries.filter(([name]) => name === 'image' || name === 'dockerfile').length;
}

/** Returns the fields of `selfman.yaml` for images. In a container, some replace those of a process. */
export function containerFields(service: Open<StoredService>, group: Value, files: PlanFiles): Record<string, Field> {
  const container: Open<Container> = { source: { kind: 'registry', reference: '' }, mounts: [] };
  const sources: Record<string, Field> = {
    image: { read: (value) => readImage(value, container) },
    dockerfile: { alsoCalled: ['build'], read: (value) => readDockerfile(value, container, files) },
  };
  if (imageCountIn(group) === 0) return sources;

  service.container = container;
  return {
    ...sources,
    command: { read: (value) => readCommand(value, container) },
    port: { read: (value) => readPort(value, container) },
    keep: { read: (value) => readVolumes(value, container, service.name) },
    isolation: { read: () => 'A container is always isolated. Remove the line.' },
  };
}

/** Returns a container whose command stays as it is written, although its service has references. */
export function withLiteralCommand(container: Container): Container {
  return { ...container, command: container.command?.map(asTemplate) };
}

function readImage({ text = '' }: Value, container: Open<Container>): string | undefined {
  const source = parseImage(text);
  if (source === undefined) return imageAdvice;

  container.source = source;
  return undefined;
}

function readDockerfile({ text = '' }: Value, container: Open<Container>, files: PlanFiles): string | undefined {
  const path = posix.normalize(text);
  if (/^\.$|\/$/.test(path) || !isWithin(path) || !files.has(path))
    return 'Use a file of the application, such as Dockerfile.';

  const dockerfile = files.read(path);
  if (dockerfile.length > textLengthMax) return `Use a file of at most ${textLengthMax} characters.`;

  container.source = { kind: 'build', context: '.', dockerfile, args: {} };
  return undefined;
}

function readCommand({ text, items }: Value, container: Open<Container>): string | undefined {
  const split = splitCommand(text ?? '');
  if (!split.ok) return split.error;
  if (split.value.rest !== '') return `No shell reads it. Write sh -c '...' around it.`;

  const words = items?.map(({ exactText }) => exactText) ?? split.value.words;
  container.command = containerSchema.shape.command.safeParse(words).data;
  return container.command?.length ? undefined : 'Write a line, or a list of words.';
}

function readPort({ text = '' }: Value, container: Open<Container>): string | undefined {
  container.port = parsePort(text);
  return container.port === undefined ? portAdvice : undefined;
}

function readVolumes({ list = [] }: Value, container: Open<Container>, service: string): string | undefined {
  const targets = list.map((path) => path.replace(/\/$/, ''));
  if (targets.length === 0 || targets.some((target) => !mountTargetSchema.safeParse(target).success))
    return 'Use absolute paths in the container, such as /data.';
  if (targets.length > mountsMax) return `Use at most ${mountsMax} folders.`;

  const names = targets.map((target) => anonymousVolumeOf(service, target));
  if (new Set(names).size < names.length) return 'Two of the paths would share a folder. Remove one of them.';

  container.mounts = targets.map(
    (target, index): Mount => ({ kind: 'volume', name: names[index]!, target, isReadOnly: false }),
  );
  return undefined;
}
