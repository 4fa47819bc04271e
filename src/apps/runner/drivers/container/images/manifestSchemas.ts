import { z } from 'zod';
import { layersMax } from './limits.ts';
import { digestPattern } from './manifest.ts';

const descriptor = z.object({ digest: z.string().regex(digestPattern), size: z.number().int().min(0) });
export const manifestSchema = z.object({ config: descriptor, layers: z.array(descriptor).max(layersMax) });

const words = z.array(z.string()).optional();
const text = z.string().optional();
const amount = z.number().min(0).optional();
const names = z.record(z.string(), z.unknown()).optional();
export const configSchema = z.object({
  architecture: z.string().max(32),
  os: z.literal('linux'),
  rootfs: z.object({ diff_ids: words }).optional(),
  config: z
    .object({
      User: text,
      Env: words,
      Entrypoint: words,
      Cmd: words,
      Shell: words,
      WorkingDir: text,
      StopSignal: text,
      ExposedPorts: names,
      Volumes: names,
      /** Docker's addition. Its times are in nanoseconds. */
      Healthcheck: z
        .object({ Test: words, Interval: amount, Timeout: amount, StartPeriod: amount, Retries: amount })
        .optional(),
    })
    .default({}),
});
