import { posix } from 'node:path';
import { z } from 'zod';
import { attempt } from '../../../base/index.ts';
import type { PinnedImage } from '../../../hosting/index.ts';
import { declarationsMax, layersMax } from './limits.ts';

export const digestPattern = /^sha256:[0-9a-f]{64}$/;
export const manifestType = 'application/vnd.oci.image.manifest.v1+json';

const descriptor = z.object({ digest: z.string().regex(digestPattern), size: z.number().int().min(0) });
const manifestSchema = z.object({ config: descriptor, layers: z.array(descriptor).max(layersMax) });

const words = z.array(z.string()).optional();
const text = z.string().optional();
const amount = z.number().min(0).optional();
const names = z.record(z.string(), z.unknown()).optional();
const configSchema = z.object({
  architecture: z.string().max(32),
  os: z.literal('linux'),
  config: z
    .object({
      User: text,
      Env: words,
      Entrypoint: words,
      Cmd: words,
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

export type Descriptor = z.infer<typeof descriptor>;
export type Manifest = z.infer<typeof manifestSchema>;
export type ImageDocument = z.infer<typeof configSchema>;
/** The settings with which the containers of an image run. */
export type ImageConfig = ImageDocument['config'];

export function parseManifest(json: Buffer): Manifest {
  return parse(manifestSchema, json, 'manifest');
}

export function parseConfig(json: Buffer): ImageDocument {
  return parse(configSchema, json, 'configuration');
}

/** Go writes null for an empty list. */
function parse<T>(schema: z.ZodType<T>, json: Buffer, kind: string): T {
  const parsed = schema.safeParse(attempt(() => JSON.parse(String(json), (_name, value) => value ?? undefined)));
  if (parsed.success) return parsed.data;

  const { path, message } = parsed.error.issues[0]!;
  throw new Error(`its ${kind} is not that of a Linux image (${[...path, message].join(': ')})`);
}

/** Returns an OCI manifest. The configuration may be Docker's, so that its health check is not lost. */
export function manifestOf(
  config: Descriptor,
  layers: readonly (Descriptor & { readonly isPacked: boolean })[],
): Buffer {
  const manifest = {
    schemaVersion: 2,
    mediaType: manifestType,
    config: { mediaType: 'application/vnd.oci.image.config.v1+json', ...config },
    layers: layers.map(({ digest, size, isPacked }) => ({
      mediaType: `application/vnd.oci.image.layer.v1.tar${isPacked ? '+gzip' : ''}`,
      digest,
      size,
    })),
  };

  return Buffer.from(JSON.stringify(manifest));
}

export function describeImage(
  digest: string,
  { layers }: Manifest,
  { architecture, config }: ImageDocument,
): PinnedImage {
  const ports = Object.keys(config.ExposedPorts ?? {}).flatMap((port) => /^(\d{1,5})(\/tcp)?$/.exec(port)?.[1] ?? []);
  const volumes = Object.keys(config.Volumes ?? {}).map((path) => posix.resolve('/', path));

  return {
    digest,
    architecture,
    bytes: layers.reduce((sum, { size }) => sum + size, 0),
    ports: ports.map(Number).slice(0, declarationsMax),
    volumes: [...new Set(volumes)].filter((path) => path !== '/').slice(0, declarationsMax),
  };
}
