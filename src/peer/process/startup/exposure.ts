import { confinementObstacle } from '../../../apps/runner/index.ts';
import { formatAddress, isLoopback } from '../../../foundation/base/index.ts';
import { readNote } from '../../folder/index.ts';
import type { CheckedOptions } from '../core/options.ts';

type Options = Pick<CheckedOptions, 'data' | 'hosts' | 'ingress' | 'insecure' | 'join' | 'beginWith'>;

/**
 * Returns why a system without passwords must not be created: a hole in a public application would lead to its
 * administration. An existing system keeps starting, and has the condition `confinement`.
 */
export function exposureOf(options: Options, findObstacle = confinementObstacle): string | undefined {
  const { data, hosts, ingress, insecure, join, beginWith } = options;
  const open = ingress.find(({ host }) => !isLoopback(host));
  const note = readNote(data);
  const isNew = (join.length === 0 || beginWith !== undefined) && (note === undefined || note.systemId === '');
  if (!hosts || insecure || open === undefined || !isNew) return undefined;

  const obstacle = findObstacle();
  return (
    obstacle &&
    `A new system that serves applications at ${formatAddress(open)} needs passwords, because this peer cannot keep ` +
      `applications from its administration: ${obstacle}. Add the option \`secure\`.`
  );
}
