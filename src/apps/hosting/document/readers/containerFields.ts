import { posix } from 'node:path';
import { failure, type Result, success } from '../../../../foundation/base/index.ts';
import { anonymousVolumeOf, asTemplate } from '../../index.ts';
import type { Container, Mount } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';
import { splitCommand } from '../containers/commandWords.ts';
import { containerSchema, mountTargetSchema } from '../containers/containerSchema.ts';
import { imageAdvice, parseImage } from '../containers/imageSource.ts';
import type { Advice, Open, OpenService, Reading } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import { mountsMax, textLengthMax } from '../limits.ts';
import { isWithin } from '../paths.ts';
import { parsePort, portAdvice } from './tcpFields.ts';

export const portVariableAdvice = 'An instance gets its port in the variable PORT. Remove the line.';

/** Returns a container whose command stays as it is written, although its service has references. */
export function withLiteralCommand(container: Container): Container {
  return { ...container, command: container.command?.map(asTemplate) };
}

export function readImage({ text = '' }: Value, service: OpenService): Advice {
  const source = parseImage(text);
  if (source === undefined) return imageAdvice;

  service.container = { ...service.container!, source };
  return undefined;
}

export function readDockerfile({ text = '' }: Value, service: OpenService, { files }: Reading): Advice {
  const path = posix.normalize(text);
  if (/^\.$|\/$/.test(path) || !isWithin(path) || !files.has(path))
    return 'Use a file of the application, such as Dockerfile.';

  const dockerfile = files.read(path);
  if (dockerfile.length > textLengthMax) return `Use a file of at most ${textLengthMax} characters.`;

  service.container = { ...service.container!, source: { kind: 'build', context: '.', dockerfile, args: {} } };
  return undefined;
}

export function readWords({ text, items }: Value, container: Open<Container>): Advice {
  const split = splitCommand(text ?? '');
  if (!split.ok) return split.error;
  if (split.value.rest !== '') return `No shell reads it. Write sh -c '...' around it.`;

  const words = items?.map(({ exactText }) => exactText) ?? split.value.words;
  container.command = containerSchema.shape.command.safeParse(words).data;
  return container.command?.length ? undefined : 'Write a line, or a list of words.';
}

export function readPort({ text = '' }: FieldValue, service: OpenService): Advice {
  const container: Open<Container> | undefined = service.container;
  if (container === undefined) return portVariableAdvice;

  container.port = parsePort(text);
  return container.port === undefined ? portAdvice : undefined;
}

export function readVolumes({ list = [] }: Value, container: Open<Container>, service: string): Advice {
  const targets = targetsIn(list);
  if (!targets.ok) return targets.error;

  const names = targets.value.map((target) => anonymousVolumeOf(service, target));
  if (new Set(names).size < names.length) return 'Two of the paths would share a folder. Remove one of them.';

  container.mounts = targets.value.map(
    (target, index): Mount => ({ kind: 'volume', name: names[index]!, target, isReadOnly: false }),
  );
  return undefined;
}

export function readTemporary({ list = [] }: FieldValue, service: OpenService): Advice {
  const targets = targetsIn(list);
  if (!targets.ok) return targets.error;

  service.temporaryPaths = targets.value;
  return undefined;
}

function targetsIn(paths: readonly string[]): Result<readonly string[], string> {
  const targets = paths.map((path) => path.replace(/\/$/, ''));
  if (targets.length === 0 || targets.some((target) => !mountTargetSchema.safeParse(target).success))
    return failure('Use absolute paths in the container, such as /data.');

  return targets.length > mountsMax ? failure(`Use at most ${mountsMax} folders.`) : success(targets);
}
