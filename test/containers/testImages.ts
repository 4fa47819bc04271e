import { cpSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { run } from '../e2e/processes.ts';
import { root } from '../testBed/checkout.ts';
import { condaPrograms } from '../testBed/condaPrograms.ts';
import { cached, debianWith } from '../testBed/debianArchive.ts';

const cache = join(root, '.cache/images');
const buildMsMax = 1_800_000;

/** The Debian packages in the first layer of each image. The other layers come from its folder in `images`. */
const packages = {
  adminer: ['php-cli', 'php-pgsql', 'adminer'],
  busybox: [],
  caddy: ['passwd', 'caddy'],
  dokuwiki: ['php-fpm', 'dokuwiki'],
  debian: ['apt'],
  clients: ['postgresql-client', 'redis-tools'],
  gitea: ['git', 'openssh-server', 'gosu'],
  ledger: [
    ...['mariadb-server', 'etcd-server', 'rabbitmq-server', 'redis-server'],
    ...['python3-pymysql', 'python3-pymongo', 'python3-pika', 'python3-redis', 'python3-plyvel'],
  ],
  mariadb: ['mariadb-server', 'gosu'],
  mosquitto: ['mosquitto', 'mosquitto-clients'],
  nginx: ['nginx'],
  pgvector: ['locales', 'gosu'],
  postgres: ['postgresql', 'gosu'],
  powerdns: ['pdns-server', 'pdns-backend-sqlite3', 'sqlite3'],
  prometheus: ['prometheus'],
  python: ['python3-django', 'python3-celery', 'python3-redis', 'gunicorn'],
  radicale: ['adduser', 'radicale'],
  wordpress: ['apache2', 'libapache2-mod-php', 'wordpress', 'wordpress-theme-twentytwentythree'],
} as const;

export type TestImage = keyof typeof packages;

/** Builds an image once, and returns it as a source for `skopeo`. */
export async function testImage(name: TestImage): Promise<string> {
  const recipe = join(import.meta.dirname, 'images', name);
  const texts = readdirSync(recipe).map((file) => readFileSync(join(recipe, file), 'utf8'));

  const folder = await cached(cache, name, [...texts, ...packages[name]], async (scratch, result) => {
    const context = join(scratch, 'context');
    cpSync(recipe, context, { recursive: true, dereference: true });

    if (name === 'busybox') cpSync('/bin/busybox', join(context, 'busybox'));
    else cpSync(await debianWith(cache, packages[name]), join(context, 'debian.tar'));
    if (name === 'gitea') cpSync(join(await condaPrograms('gitea'), 'gitea'), join(context, 'gitea'));
    if (name === 'pgvector') await installForImage(['postgresql=17', 'pgvector'], join(context, 'conda'));
    if (name === 'ledger')
      await copyWithLibraries(join(await condaPrograms('mongodb'), 'mongod'), join(context, 'mongodb'));

    await buildImage(context, result);
  });

  return `dir:${folder}`;
}

/** Installs packages of conda-forge into a folder that an image has at `/opt/conda`. */
async function installForImage(names: readonly string[], folder: string): Promise<void> {
  const places = ['--prefix', folder, '--relocate-prefix', '/opt/conda', '--channel', 'conda-forge'];
  await run('micromamba', ['create', '--quiet', '--yes', '--always-copy', ...places, ...names], buildMsMax);

  for (const unused of ['include', 'share/man', 'share/terminfo'])
    rmSync(join(folder, unused), { recursive: true, force: true });
}

/** A program of conda-forge finds its libraries beside its own folder. */
async function copyWithLibraries(program: string, prefix: string): Promise<void> {
  const libraries = (await run('ldd', [program])).split(/\s/).filter((word) => word.includes('/conda/'));

  cpSync(program, join(prefix, 'bin', basename(program)));
  for (const path of libraries) cpSync(realpathSync(path), join(prefix, 'lib', basename(path)));
}

/** Builds a Dockerfile that begins with `FROM scratch`, without a network, into a folder of the format `dir:`. */
export async function buildImage(context: string, result: string): Promise<void> {
  const storage = ['--root', `${context}.store`, '--runroot', `${context}.run`, '--storage-driver', 'overlay'];
  const buildah = (...words: string[]) =>
    run('unshare', ['--net', '--mount', 'buildah', ...storage, ...words], buildMsMax);

  await buildah('bud', '--pull-never', '--layers', '--format=docker', '--isolation=chroot', '--tag=image', context);
  await buildah('push', '--disable-compression=false', 'image', `dir:${result}`);
}
