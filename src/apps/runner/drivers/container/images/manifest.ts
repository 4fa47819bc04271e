import { posix } from 'node:path';
import type { z } from 'zod';
import { attempt } from '../../../../../foundation/base/index.ts';
import type { PinnedImage } from '../../../../hosting/index.ts';
import { declarationsMax } from './limits.ts';
import type { configSchema, manifestSchema } from './manifestSchemas.ts';

export const digestPattern = /^sha256:[0-9a-f]{64}$/;
export const manifestType = 'application/vnd.oci.image.manifest.v1+json';

export type Descriptor = Manifest['config'];
export type Manifest = z.infer<typeof manifestSchema>;
export type ImageDocument = z.infer<typeof configSchema>;
/** The settings with which the containers of an image run. */
export type ImageConfig = ImageDocument['config'];

/** Loaded on demand: many peers have no image. */
const schemas = () => import('./manifestSchemas.ts');

export async function parseManifest(json: Buffer): Promise<Manifest> {
  return parse((await schemas()).manifestSchema, json, 'manifest');
}

export async function parseConfig(json: Buffer): Promise<ImageDocument> {
  return parse((await schemas()).configSchema, json, 'configuration');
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
