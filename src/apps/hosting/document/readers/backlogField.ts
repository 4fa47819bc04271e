import { z } from 'zod';
import { kindOf, type StoredService } from '../../service/index.ts';
import type { AppDocument, Field, Value } from '../appDocument.ts';
import type { OpenService, Reading } from '../fieldRow.ts';
import { backlogKeyLengthMax, backlogKeysMax, perInstanceMax } from '../limits.ts';

export const backlogSchema = z.object({
  keys: z.array(z.string().max(backlogKeyLengthMax)).max(backlogKeysMax),
  perInstance: z.number().int().min(1).max(perInstanceMax),
});

export function readBacklog(group: Value, service: OpenService, { document, services, later }: Reading): undefined {
  service.backlog = backlogIn(document, group, service.name);

  later.push(() => {
    const problem = backlogProblem(service, services);
    if (problem !== undefined) group.report(problem);
  });
}

/** Reads the group, and reports its problems. */
function backlogIn(document: AppDocument, group: Value, service: string): StoredService['backlog'] {
  const backlog = { keys: [] as readonly string[], perInstance: 0 };
  const fields: Record<string, Field> = {
    keys: {
      alsoCalled: ['key', 'queues', 'queue'],
      read: ({ list = [] }) => {
        backlog.keys = [...new Set(list)];
        const isValid = list.length > 0 && list.length <= backlogKeysMax && list.every(isKey);
        return isValid
          ? undefined
          : `Write a list of 1 to ${backlogKeysMax} keys, such as [mail:waiting, mail:active].`;
      },
    },
    per_instance: {
      alsoCalled: ['perInstance', 'target', 'threshold'],
      read: ({ text = '' }) => {
        backlog.perInstance = /^\d+$/.test(text) ? Number(text) : 0;
        return backlog.perInstance >= 1 && backlog.perInstance <= perInstanceMax
          ? undefined
          : 'Use a whole number such as 50.';
      },
    },
  };

  document.readFields(group, ` in the backlog of ${service}`, fields);
  const missing = Object.keys(fields).find((field) => group.entries?.every(([name]) => name !== field));
  if (missing !== undefined) group.report(`The backlog of ${service} has no ${missing}.`);
  return backlog;
}

function isKey(text: string): boolean {
  return text !== '' && text.length <= backlogKeyLengthMax;
}

/** Returns why a service cannot scale by its backlog; undefined if it can. */
function backlogProblem(
  { name, goalMs, uses, instances }: StoredService,
  all: readonly StoredService[],
): string | undefined {
  if (goalMs > 0) return `Service ${name} has a goal and a backlog. Remove one of them.`;
  if (instances.min === instances.max) return `The backlog of ${name} needs a range, such as instances: 1-10.`;
  const hasStore = all.some((one) => kindOf(one) === 'redis' && uses.includes(one.name));
  return hasStore ? undefined : `The backlog of ${name} is read from a store. Name one in depends_on.`;
}
