import { z } from 'zod';
import type { LocalPort } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';
import { portSchema } from '../containers/containerSchema.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import { localPortsMax } from '../limits.ts';
import { parsePort } from './tcpFields.ts';

export const localPortsSchema: z.ZodType<readonly LocalPort[]> = z
  .array(z.union([portSchema, z.enum(['link-local', 'all'])]))
  .max(localPortsMax);

export function readLocalPorts({ list }: Value, service: OpenService): Advice {
  const parsed = localPortsSchema.safeParse(list?.map((text) => parsePort(text) ?? text));
  if (!parsed.success) return `Write up to ${localPortsMax} ports such as [25, 3306], link-local or all.`;

  service.localPorts = parsed.data;
  return undefined;
}
