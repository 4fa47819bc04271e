import { type PostgresBuild, postgresMajorMin, settingsInCommand } from '../../../hosting/index.ts';
import type { DataContext } from '../../data/index.ts';
import { ErrorTail } from '../../machine/index.ts';
import { imageTrialMsMax, shutdownMsMax } from '../limits.ts';
import { withScratchFolder } from '../scratchFolder.ts';
import { port, type Settings } from '../settings.ts';
import { outputOf, portsOfServer } from './imagePrograms.ts';
import { overriddenIn, serverWordsFor, withoutReserved } from './imageSettings.ts';
import type { ImageRun, ServerImage } from './serverImage.ts';

/** It has either `postgres` or `trialFailure`. */
export interface ImageTrial {
  readonly postgres?: PostgresBuild | undefined;
  /** The settings of the command that a managed server does not take. */
  readonly overridden?: readonly string[];
  /** The installed extensions. Missing if their list exceeds the kept output. */
  readonly extensions?: readonly string[] | undefined;
  /** `image`: it may still work as a plain container. */
  readonly trialFailure?: { readonly cause: 'image' | 'other'; readonly reason: string };
}

const programs = ['pg_basebackup', 'pg_receivewal', 'pg_verifybackup', 'pg_checksums', 'pg_controldata', 'sed'];

/** Prints its extensions, and the versions of the server, its C library and ICU. musl has no order of its own. */
const inspection = `
for program in ${programs.join(' ')}; do command -v $program > /dev/null || { echo "it lacks $program" >&2; exit 1; }; done
initdb --no-sync --auth=trust > /dev/null
echo "select 'extensions:' || string_agg(name, ',') from pg_available_extensions" | postgres --single postgres
postgres --version
getconf GNU_LIBC_VERSION 2> /dev/null || true
echo "select 'icu ' || max(collversion) from pg_collation where collname = 'und-x-icu'" | postgres --single postgres`;

/** A server at this port proves that the entry point passes its arguments on. */
const trialSettings = { port: port + 1, listen_addresses: '*', fsync: 'off' } as const;

export function unfitImage(reason: string): ImageTrial {
  return { trialFailure: { cause: 'image', reason } };
}

/**
 * Starts an empty database with an image and a command, before any data depends on them. So a mistake in a setting
 * stops a deployment, and not the database that serves.
 */
export async function tryImage(
  place: Pick<DataContext, 'machine' | 'stores'>,
  image: ServerImage,
  command: readonly string[],
  cancelled: AbortSignal,
): Promise<ImageTrial> {
  const target = image.variables['PGDATA'];
  const settings = settingsInCommand(command.length > 0 ? command : image.command);
  if (!target?.startsWith('/')) return unfitImage('its image sets no PGDATA, unlike the official one');
  if (!settings.ok) return unfitImage(settings.error);

  const signal = AbortSignal.any([cancelled, AbortSignal.timeout(imageTrialMsMax)]);
  try {
    return await withScratchFolder(place, async (scratch) => {
      await scratch.prepare(image.uid);
      return tryIn([{ source: scratch.own, target }], image, settings.value, signal);
    });
  } catch (error) {
    const reason = signal.aborted
      ? `its trial takes over ${imageTrialMsMax / 60_000} minutes`
      : (error as Error).message;
    return { trialFailure: { cause: 'other', reason } };
  }
}

async function tryIn(
  folders: ImageRun['folders'],
  image: ServerImage,
  settings: Settings,
  signal: AbortSignal,
): Promise<ImageTrial> {
  const output = await outputOf(image, { words: ['/bin/sh', '-ec', inspection], folders }, signal).catch(
    (error: Error) => error,
  );
  signal.throwIfAborted();
  if (output instanceof Error) return unfitImage(`its image differs from the official one: ${output.message}`);

  const major = Number(/\(PostgreSQL\) (\d+)/.exec(output)?.[1]);
  const collations = (output.match(/\b(glibc|icu) [\d.]{1,20}/g) ?? []).slice(0, 2).join(', ');
  const extensions = /extensions:([^"]*)/.exec(output)?.[1]?.split(',');
  if (!(major >= postgresMajorMin)) return unfitImage(`it is older than version ${postgresMajorMin}`);

  // The entry point may write that file only with the variables of its service.
  const { config_file: _missing, ...own } = withoutReserved(settings);
  const problem = await startProblem(folders, image, own, signal);
  if (problem === undefined) return { postgres: { major, collations }, extensions, overridden: overriddenIn(settings) };

  const isFaultOfImage = (await startProblem(folders, image, {}, signal)) !== undefined;
  return { trialFailure: { cause: isFaultOfImage ? 'image' : 'other', reason: problem } };
}

async function startProblem(
  folders: ImageRun['folders'],
  image: ServerImage,
  settings: Settings,
  signal: AbortSignal,
): Promise<string | undefined> {
  const tail = new ErrorTail([]);
  const words = serverWordsFor({ ...settings, ...trialSettings, log_line_prefix: '' });
  const group = await image.start({ kind: 'server', words, folders, env: { POSTGRES_PASSWORD: 'trial' } }, (chunk) =>
    tail.append(chunk),
  );

  try {
    const ports = await portsOfServer(group, signal);
    if (ports.includes(trialSettings.port)) return undefined;

    return ports.length > 0
      ? 'its entry point ignores the command'
      : `its server ended with ${tail.explain((await group.ended).text)}`;
  } finally {
    await group.end(shutdownMsMax);
  }
}
