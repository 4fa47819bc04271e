import {
  dataPlaceOf,
  majorProblemOf,
  type PinnedImage,
  type StoreSituation,
  withImageDatabase,
} from '../../../apps/hosting/index.ts';
import { kindOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import type { ImageTrial } from '../../../apps/runner/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { printLine } from '../runtime/index.ts';
import { pin, preparePinning } from './imagePinning.ts';
import type { Completion } from './planCompletion.ts';
import { tryServer } from './serverTrial.ts';

type Services = Result<readonly StoredService[], string>;
type TriedImage = PinnedImage & ImageTrial;

/** Turns the containers whose images pass a trial into managed databases, and prints each decision. */
export async function withImageDatabases(
  planned: readonly StoredService[],
  situation: StoreSituation,
  completion: Completion,
): Promise<Services> {
  let services = planned;

  for (const service of planned.filter((one) => kindOf(one) === 'container')) {
    const next = await decide(service, services, situation, completion);
    if (!next.ok) return next;
    services = next.value;
  }

  return success(services);
}

async function decide(
  service: StoredService,
  services: readonly StoredService[],
  situation: StoreSituation,
  completion: Completion,
): Promise<Services> {
  const { name, mayBeDatabase } = service;
  const say = (line: string) => printLine(completion.client, line);
  const place = dataPlaceOf(service, situation);
  if (!mayBeDatabase) return success(place === 'image database' ? asContainer(services, name) : services);
  if (!(await reachesLevel(completion.root, levelFor.imageDatabases))) return success(services);
  if (place === 'elsewhere') {
    if (situation.live.some((one) => one.name === name && kindOf(one) === 'container'))
      await say(`${name} can become a managed database: selfman apps convert ${completion.app}.${name} --managed`);

    return success(services);
  }

  const made = await tryImage(service, completion);
  if (!made.ok) {
    if (place !== 'nowhere' || !needsNoImage(service, situation)) return made;

    await say(`${made.error}. It gets the programs of the peers instead`);
    return success(services);
  }

  const { trialFailure, overridden = [], extensions: _extensions, ...image } = made.value;
  if (trialFailure?.cause === 'other') return failure(`${name} does not start: ${trialFailure.reason}`);
  if (trialFailure !== undefined) {
    await say(`${name} stays a container, because ${trialFailure.reason}`);
    return success(asContainer(services, name, image));
  }

  const { major } = image.postgres!;
  const from = situation.databases.get(name) ?? major;
  const problem = majorProblemOf({ service: name, from, to: major }, situation.mayUpgrade);
  if (problem !== undefined) return failure(problem);

  await say(
    `${name} runs as managed PostgreSQL ${major} from its image. For a plain container: x-selfman: { store: false }`,
  );
  if (overridden.length > 0)
    await say(`${name}: Selfman manages these settings, and ignores their values: ${overridden.join(', ')}`);

  return success(withImageDatabase(services, name, image));
}

async function tryImage(service: StoredService, completion: Completion): Promise<Result<TriedImage, string>> {
  const container = service.container!;
  const pinning = await preparePinning([container], completion);
  if (!pinning.ok) return pinning;

  const pinned = await pin(service, pinning.value);
  if (!pinned.ok) return pinned;

  const { app, runtime, client, secretOf } = pinning.value;
  await printLine(client, `${service.name}: trying its server`);
  const trial = await tryServer(runtime.runner!, { app, container, pinned: pinned.value, secretOf }, client.left);

  return trial.ok
    ? success({ ...pinned.value, ...trial.value })
    : failure(`${service.name} has no image: ${trial.error}`);
}

/** Earlier versions deployed such a service without a registry. */
function needsNoImage({ replacement }: StoredService, { majors }: StoreSituation): boolean {
  return replacement !== undefined && majors.some((major) => major === (replacement.version ?? major));
}

/** `chooseStore` then refuses it if it would leave a database behind. */
function asContainer(services: readonly StoredService[], name: string, image?: PinnedImage): readonly StoredService[] {
  return services.map((one) =>
    one.name === name ? { ...one, replacement: undefined, container: { ...one.container!, image } } : one,
  );
}
