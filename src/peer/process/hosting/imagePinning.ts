import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import {
  type App,
  type Container,
  copiesWanted,
  expand,
  type ImageSource,
  inImageOrder,
  isReservedSecret,
  type LookUp,
  mountsAppSecrets,
  obstacleTo,
  type PinnedImage,
  registrySecret,
  releaseOf,
} from '../../../apps/hosting/index.ts';
import type { StoredService } from '../../../apps/hosting/service/index.ts';
import { containerSupport, type ImageJob } from '../../../apps/runner/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { size } from '../../../management/autopilot/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { printLine } from '../runtime/index.ts';
import { openSecrets } from '../secrets/index.ts';
import { architecturesInOrder, knownImageOf, mayHavePrivateImages } from './imageChoice.ts';
import type { Completion } from './planCompletion.ts';

export interface Pinning extends Completion {
  readonly peers: ImageJob['peers'];
  /** The services of the live release. */
  readonly live: readonly StoredService[];
  /** The applications whose images this one may use, itself last. One with logins may have private images. */
  readonly lenders: readonly App[];
  readonly secretOf: (name: string) => string | undefined;
  /** The secrets of the application that a Dockerfile may mount. */
  readonly mountable: Readonly<Record<string, string>>;
}

/** The error of `skopeo` for an image that exists only for other architectures. */
const otherArchitecturePattern = /no image found in (manifest list|image index)/;

/** Pulls or builds each image once, and returns the services with their digests. */
export async function withImages(
  services: readonly StoredService[],
  completion: Completion,
): Promise<Result<readonly StoredService[], string>> {
  const containers = services.flatMap(({ container }) => (container && !container.image ? container : []));
  if (containers.length === 0) return success(services);

  const pinning = await preparePinning(containers, completion);
  return pinning.ok ? pinAll(services, pinning.value) : pinning;
}

export async function preparePinning(
  containers: readonly Container[],
  completion: Completion,
): Promise<Result<Pinning, string>> {
  const { app, store, runtime, deployment } = completion;
  const peers = await ablePeers(containers, completion);
  if (!peers.ok) return peers;

  const apps = await store.apps();
  if (apps === undefined) return failure(unreachable);

  const own = apps.find(({ name }) => name === app);
  const secrets = openSecrets(own, deployment.values, runtime.seal);
  const secretOf = (name: string): string | undefined => secrets.get(name);
  const mountable = Object.fromEntries([...secrets].filter(([name]) => !isReservedSecret(name)));

  const live = (own && releaseOf(own, own.live)?.services) ?? [];
  const others = apps.filter((one) => one !== own && !mayHavePrivateImages(one));
  const lenders = [...others, ...(own ? [own] : [])];

  return success({ ...completion, peers: peers.value, live, lenders, secretOf, mountable });
}

async function pinAll(
  services: readonly StoredService[],
  pinning: Pinning,
): Promise<Result<readonly StoredService[], string>> {
  const images = new Map<string, PinnedImage>();
  const pinned: StoredService[] = [];

  for (const service of services) {
    const { container } = service;
    if (container === undefined || container.image !== undefined) {
      pinned.push(service);
      continue;
    }

    const key = JSON.stringify([sourceOf(service, pinning), container.platform, architecturesFor(service, pinning)]);
    const image = images.has(key) ? success(images.get(key)!) : await pin(service, pinning);
    if (!image.ok) return image;

    images.set(key, image.value);
    pinned.push({ ...service, container: { ...container, image: image.value } });
  }

  return success(pinned);
}

export async function pin(service: StoredService, pinning: Pinning): Promise<Result<PinnedImage, string>> {
  const { app, peers, client, secretOf, deployment } = pinning;
  const lacking = (reason: string) => failure(`${service.name} has no image: ${reason.replace(/\.$/, '')}`);

  const source = sourceOf(service, pinning);
  if (!source.ok) return source;

  const id = randomUUID();
  const file = await fileFor(source.value, id, pinning);
  if (!file.ok) return lacking(file.error);

  const request = { source: source.value, file: file.value, logins: secretOf(registrySecret) ?? '' };
  const job = { kind: 'image', id, app, peers, mayUseStored: deployment.mayUseStoredImages, ...request } as const;
  const say = (line: string): Promise<void> => printLine(client, `${service.name}: ${line}`);

  const image = await runForBestArchitecture(job, service, pinning, say);
  if (!image.ok) return lacking(image.error);

  await say(`${image.value.origin ?? image.value.digest}, ${size(image.value.bytes)}`);

  // A stored image outlasts the last release with the login.
  const outlivesLogin = request.logins === '' && pinning.lenders.some(mayHavePrivateImages);
  return outlivesLogin ? success({ ...image.value, isPrivate: true }) : image;
}

/** Tries the next architecture if the registry lacks one. */
async function runForBestArchitecture(
  job: Omit<ImageJob, 'platform'>,
  service: StoredService,
  pinning: Pinning,
  say: (line: string) => void,
): Promise<Result<PinnedImage, string>> {
  const { runtime, client, lenders } = pinning;
  const container = service.container!;
  const run = (architecture: string | undefined) => {
    const platform = architecture === undefined ? container.platform : `linux/${architecture}`;
    const known = knownImageOf(container, architecture, lenders);
    return runtime.runner!.runJob({ ...job, platform, known }, say, client.left);
  };

  const [best, ...others] = architecturesFor(service, pinning);
  let image = await run(best);
  for (const next of others) if (!image.ok && otherArchitecturePattern.test(image.error)) image = await run(next);

  return image;
}

/** Empty if there is no choice. */
function architecturesFor({ name, container }: StoredService, { peers, live }: Pinning): readonly string[] {
  if (container!.source.kind !== 'registry' || container!.platform !== undefined) return [];

  const current = live.find((one) => one.name === name)?.container?.image?.architecture;
  const ofPeers = peers.map(({ architecture }) => architecture);
  return architecturesInOrder(ofPeers, current, containerSupport().architecture);
}

async function fileFor(
  source: ImageSource,
  id: string,
  { app, deployment, runtime: { uploads } }: Pinning,
): Promise<Result<string | undefined, string>> {
  if (source.kind === 'registry') return success(undefined);

  if (source.kind === 'archive') {
    const path = uploads.pathOf(app, source.path);
    return existsSync(path) ? success(path) : failure(`${source.path} was not uploaded to this peer. Deploy again`);
  }

  const stored = await uploads.add(app, id, 0, deployment.packed);
  return stored.ok ? success(uploads.pathOf(app, id)) : stored;
}

/** Expands the arguments of a build, and gives it the values of its secrets. The result is never stored (BUILD-1). */
function sourceOf(
  { container, references }: StoredService,
  { secretOf, mountable }: Pinning,
): Result<ImageSource, string> {
  const { source } = container!;
  if (source.kind !== 'build') return success(source);

  const args = references === undefined ? success(source.args) : expandAll(source.args, secretOf);
  if (!args.ok) return args;

  const secrets = mountsAppSecrets(container!) ? success(mountable) : expandAll(source.secrets ?? {}, secretOf);
  return secrets.ok ? success({ ...source, args: args.value, secrets: secrets.value }) : secrets;
}

function expandAll(
  templates: Readonly<Record<string, string>>,
  lookUp: LookUp,
): Result<Record<string, string>, string> {
  const values = new Map<string, string>();

  for (const [name, template] of Object.entries(templates)) {
    const value = expand(template, lookUp);
    if (!value.ok) return value;
    values.set(name, value.value);
  }

  return success(Object.fromEntries(values));
}

/** Names the peers that cannot run the containers. Fails if this peer cannot make their images. */
async function ablePeers(
  containers: readonly Container[],
  { app, data, client, runtime }: Completion,
): Promise<Result<ImageJob['peers'], string>> {
  if (runtime.runner === undefined) return failure('this peer runs no applications: deploy through another one');

  const { runner } = runtime;
  const hosts = await data.survey(({ length }) => length >= copiesWanted && runner.data.report !== undefined);

  const able = [];
  for (const { peer, relay, containers: support } of inImageOrder(app, hosts)) {
    const obstacle = containers.map((one) => obstacleTo(one, support)).find(Boolean);
    if (obstacle === undefined) able.push({ peer, relay, architecture: support!.architecture });
    else await printLine(client, `Peer ${peer} gets no container, because it ${obstacle}`);
  }

  const makers = ['skopeo', ...(containers.some(({ source }) => source.kind === 'build') ? ['buildah'] : [])];
  const own = obstacleTo(containers[0]!, runner.report.containers ?? containerSupport(), makers);
  if (own !== undefined) return failure(`the peer that gets the deployment ${own}`);

  return able.length > 0 ? success(able) : failure('no peer can run its containers');
}
