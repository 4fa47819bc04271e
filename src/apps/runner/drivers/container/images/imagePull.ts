import { readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { registrySecret } from '../../../../hosting/index.ts';
import { privateFileMode, readProcFile } from '../../../machine/index.ts';
import { pathOf } from '../tools.ts';
import { type ImageReference, isOnLoopback, loginFor, parseReference } from './imageReference.ts';
import { digestOf } from './imageStore.ts';
import { type ImageWork, jailHomeOf, runInJail, startInJail, supervise } from './imageWork.ts';
import { documentBytesMax, progressMs, stalledMsMax } from './limits.ts';
import { storedImageLine } from './registryOutage.ts';
import { isAskedDirectly, locationOf } from './registrySettings.ts';
import { digestOfTag } from './tagDigest.ts';

export interface PullRequest {
  readonly app: string;
  readonly platform: string | undefined;
  /** The value of `registrySecret`. */
  readonly logins: string;
  /** If the registry does not answer, a tag stands for the image that was last pulled. */
  readonly mayUseStored?: boolean | undefined;
}

/** The digest of an image here, and the one in its registry. */
export interface Pulled {
  readonly digest: string;
  readonly origin: string;
}

/** `umoci` reads no other compression. */
const gzipOption = '--dest-compress-format=gzip';

/** Downloads the layers that this machine lacks. `known`: the last result for this reference, which the store has. */
export async function pullImage(work: ImageWork, text: string, request: PullRequest, known?: Pulled): Promise<Pulled> {
  const { store, scratch } = work;
  const reference = parseReference(text);
  if (known !== undefined && (await isUnchanged(reference, known))) return known;

  const access = accessOptions(work, reference, request);
  const skopeo = (...words: string[]): Promise<Buffer> =>
    runSkopeo(work, [...platformOptions(request.platform), ...words]).catch(({ message }: Error) => {
      throw new Error(message + adviceFor(message, reference, request));
    });
  const inspect = (...words: string[]) => skopeo('inspect', '--raw', ...access.map((one) => `--${one}`), ...words);

  // The tag may move between the steps, so they use its digest.
  const origin = await inspect(`docker://${reference.name}${reference.version}`).then(digestOf, (error: Error) => {
    if (known === undefined) throw error;

    work.say(storedImageLine({ reference: text, message: error.message, mayUseStored: request.mayUseStored }));
    return known.origin;
  });
  if (origin === known?.origin) return known;

  const source = `docker://${reference.name}@${origin}`;
  const config = await inspect('--config', source);

  const copied = join(scratch, 'digest');
  await skopeo(
    ...[
      'copy',
      '--quiet',
      '--retry-times=2',
      '--remove-signatures',
      gzipOption,
      ...access.map((one) => `--src-${one}`),
    ],
    ...[`--digestfile=${copied}`, `--dest-shared-blob-dir=${store.sharedBlobs}`, source, 'oci:layout:pulled'],
  );

  const { layers } = await store.manifestOf(readFileSync(copied, 'utf8'));
  return { digest: await store.assemble(config, layers), origin };
}

/** False also if only `skopeo` can tell. */
async function isUnchanged(reference: ImageReference, { origin }: Pulled): Promise<boolean> {
  if (reference.version.startsWith('@')) return reference.version === `@${origin}`;

  return isAskedDirectly(reference.name) && (await digestOfTag(reference)) === origin;
}

/** Returns the tags of the repository of a reference. Registries do not count that as a pull. */
export async function listTags(work: ImageWork, text: string, request: PullRequest): Promise<readonly string[]> {
  const { name, isInsecure } = locationOf(parseReference(text).name);
  const reference = parseReference(name);
  const plain = isInsecure ? ['--tls-verify=false'] : [];
  const output = await askSkopeo(work, reference, request, ['list-tags', ...plain, `docker://${name}`]);

  if (output.length > documentBytesMax) throw new Error(`${reference.name} has too many tags`);

  return (JSON.parse(String(output)) as { readonly Tags: readonly string[] | null }).Tags ?? [];
}

/** Returns the digest of a tag by HEAD. If that fails it reads the manifest, which also gives the reason. */
export async function readDigest(work: ImageWork, text: string, request: PullRequest): Promise<string> {
  const reference = parseReference(text);
  const login = loginFor(reference, request.logins);
  const digest = isAskedDirectly(reference.name) ? await digestOfTag(reference, login) : undefined;
  if (digest !== undefined) return digest;

  const source = `docker://${reference.name}${reference.version}`;
  return digestOf(await askSkopeo(work, reference, request, ['inspect', '--raw', source]));
}

function askSkopeo(
  work: ImageWork,
  reference: ImageReference,
  request: PullRequest,
  [command, ...words]: readonly [string, ...string[]],
): Promise<Buffer> {
  const access = accessOptions(work, reference, request).map((one) => `--${one}`);

  return runSkopeo(work, [command, ...access, ...words]).catch(({ message }: Error) => {
    throw new Error(message + adviceFor(message, reference, request));
  });
}

/** Reads the file `archive` in the scratch folder. Returns the digest of its image. */
export async function importArchive(work: ImageWork, format: string, platform: string | undefined): Promise<string> {
  const home = jailHomeOf(work);

  // Debian's `skopeo` reads no compressed archive of Docker. `gzip` passes other files on as they are.
  await supervise(work, (print) => startInJail(work, 'gzip -dcf < archive > home/archive', {}, print));
  await rm(join(work.scratch, 'archive'));

  const general = ['--insecure-policy', `--tmpdir=${home}`, ...platformOptions(platform)];
  await runInJail(work, 'skopeo', [
    ...general,
    'copy',
    '--quiet',
    '--dest-compress',
    gzipOption,
    `${format}:home/archive`,
    'dir:home/image',
  ]);

  return work.store.takeDirectory(join(home, 'image'));
}

function platformOptions(platform: string | undefined): readonly string[] {
  const [, architecture, variant] = platform?.split('/') ?? [];
  return [
    ...(architecture ? [`--override-arch=${architecture}`] : []),
    ...(variant ? [`--override-variant=${variant}`] : []),
  ];
}

/** The password goes into a file, because every user can read a command line. Without one, the logins of the machine count. */
function accessOptions({ scratch }: ImageWork, reference: ImageReference, { logins }: PullRequest): readonly string[] {
  const plain = isOnLoopback(reference) ? ['tls-verify=false'] : [];
  const login = loginFor(reference, logins);
  if (login === undefined) return plain;

  const file = join(scratch, 'login.json');
  const auths = { [reference.registry]: { auth: Buffer.from(login).toString('base64') } };
  writeFileSync(file, JSON.stringify({ auths }), { mode: privateFileMode });

  return [...plain, `authfile=${file}`];
}

function adviceFor(message: string, { registry }: ImageReference, { app }: PullRequest): string {
  if (/too ?many ?requests|unauthorized|denied|authentication required|username\/password/i.test(message))
    return `. If it needs a password: echo 'USER:PASSWORD@${registry}' | selfman secrets set ${app} ${registrySecret}`;
  if (/x509|HTTP response to HTTPS client/.test(message))
    return `. Put its certificate into /etc/containers/certs.d/${registry}/ca.crt, or mark it as insecure in /etc/containers/registries.conf`;

  return '';
}

/** Returns its output. It has the settings of the machine, such as proxies and mirrors, and unpacks nothing. */
async function runSkopeo(work: ImageWork, words: readonly string[]): Promise<Buffer> {
  const launch = { words: [pathOf('skopeo'), ...words], uid: undefined };
  const options = { cwd: work.scratch, env: process.env as Record<string, string> };
  const stall = new AbortController();
  let output = Buffer.alloc(0);
  let timer: NodeJS.Timeout | undefined;

  await supervise({ ...work, signal: AbortSignal.any([work.signal, stall.signal]) }, (print) => {
    const group = work.machine.spawn(launch, options, (chunk, isError) => {
      if (isError) return print(chunk, isError);
      if (output.length <= documentBytesMax) output = Buffer.concat([output, chunk]);
    });

    timer = watchProgress(group.id, work.say, () => stall.abort(new Error('the registry has stopped sending')));
    return group;
  }).finally(() => clearInterval(timer));

  return output;
}

/** Without a terminal `skopeo` shows no progress, so this counts what it writes. */
function watchProgress(pid: number, say: ImageWork['say'], onStall: () => void): NodeJS.Timeout {
  let last = { megabytes: 0, atMs: performance.now() };

  return setInterval(() => {
    const written = /^wchar: (\d+)/m.exec(readProcFile(pid, 'io'))?.[1];
    if (written === undefined) return;

    const megabytes = Math.floor(Number(written) / 2 ** 20);
    if (megabytes > last.megabytes) {
      last = { megabytes, atMs: performance.now() };
      say(`${megabytes} MB downloaded`);
    }

    if (performance.now() - last.atMs > stalledMsMax) onStall();
  }, progressMs);
}
