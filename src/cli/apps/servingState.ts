import { setTimeout as pause } from 'node:timers/promises';
import { type AppReport, deafAddressesOf, hasPublicIngress } from '../../management/httpApi/index.ts';
import { deployPollMs, returnMsMax, returnRestartsMax } from '../core/limits.ts';

/** Waits until the live release serves again, or clearly does not. */
export async function untilServing(read: () => Promise<AppReport>): Promise<AppReport> {
  const endMs = performance.now() + returnMsMax;

  for (; ; await pause(deployPollMs)) {
    const app = await read();
    const isLooping = app.instances.some(
      ({ service, release, state, restarts }) =>
        release === releaseOfService(app, service) && state === 'failing' && restarts >= returnRestartsMax,
    );

    if (outagesOf(app).length === 0 || isLooping || performance.now() > endMs) return app;
  }
}

/** Says whether the live release serves after a failed one. */
export function returnText(app: AppReport): string {
  const { name, release, isStopped, services } = app;
  if (isStopped) return `${name} is stopped.`;

  const outages = outagesOf(app);
  if (outages.length === 0) return `v${release} serves all requests.`;
  if (app.ahead !== undefined) return [`${name} does not serve. See selfman logs ${name}.`, ...outages].join('\n');

  const hasData =
    app.rollout?.choice === undefined && services.some(({ data, kind }) => data !== undefined || kind === 'store');
  const advice = `The failed release may have changed the data. If v${release} refuses it, deploy the newer version again, or restore a point: selfman points ${name}`;
  return [`v${release} does not serve yet. See selfman logs ${name}.`, ...outages, ...(hasData ? [advice] : [])].join(
    '\n',
  );
}

/** After a failed release: says what has happened to the data, and what each way out loses. */
export function choiceLines({ name, release, rollout, ahead = {} }: AppReport): readonly string[] {
  const kept = Object.entries(ahead).map(
    ([service, number]) =>
      `${service} keeps the image of v${number}, because that of v${release} may refuse its changed volume.`,
  );
  const choice = rollout?.choice;
  const reason = choice?.obstacle === undefined ? '' : `, because ${choice.obstacle}`;
  const restore = `  selfman rollback ${name} --with-data    goes back to ${choice?.point}, and discards all writes since then`;
  const changes = choice?.isUndone
    ? 'What it had changed before that'
    : `Whatever v${rollout?.to} has changed in the data`;
  if (kept.length === 0)
    return choice === undefined ? [] : [`${changes} stays${reason}. If v${release} cannot use that:`, restore];

  return [
    `The data was not taken back${reason}.`,
    ...kept,
    'Choose one:',
    '  selfman deploy    with a repaired release loses nothing',
    ...(choice === undefined ? [] : [restore]),
    `  selfman rollback ${name}    starts v${release} on the present data, which it may refuse or damage`,
  ];
}

function releaseOfService({ release, ahead = {} }: AppReport, service: string): number {
  return Object.hasOwn(ahead, service) ? ahead[service]! : release;
}

/** Returns a line for each service that has no healthy instance of its release. */
export function outagesOf(app: AppReport): readonly string[] {
  return app.services.flatMap(({ name, wanted }) => {
    const own = app.instances.filter((one) => one.service === name && one.release === releaseOfService(app, name));
    if (wanted === 0 || own.some(({ state, failedCheck }) => state === 'ready' && failedCheck === undefined)) return [];

    return `${name}: ${own.find(({ problem }) => problem !== '')?.problem ?? 'no instance is ready'}`;
  });
}

/** Returns what does not work in a release that is live. */
export function liveWarnings(report: AppReport): readonly string[] {
  const { name: app, services, instances } = report;
  const failed = services.filter(({ failure }) => failure !== undefined);
  const unhealthy = instances.filter(({ failedCheck }) => failedCheck !== undefined);

  return [
    ...failed.map(
      ({ name, failure }) =>
        `Warning: ${name} failed, and has restart: "no": ${failure}. See selfman logs ${app}.${name}.`,
    ),
    ...unhealthy.map(
      ({ id, service, problem }) => `Warning: ${id} runs, but ${problem}. See selfman logs ${app}.${service}.`,
    ),
    ...deafAddressesOf(report).map(({ text }) => `Warning: ${text}.`),
  ];
}

/** Says what keeps visitors from a live application, or its programs from the outside, and what changes that. */
export function accessLines(app: AppReport): readonly string[] {
  const { name, dataFrom, isOffline, services } = app;
  const served = services.filter(({ path }) => path !== '').sort((a, b) => a.path.length - b.path.length);
  const hidden = served.find(({ isPrivate }) => isPrivate);
  const toReach = (service: { readonly name: string }): string => `To reach it: selfman proxy ${name}.${service.name}`;
  const lines: string[] = [];

  if (hidden !== undefined)
    lines.push(
      `${name} has the data of ${dataFrom}, so it is private. ${toReach(hidden)}`,
      'To open it, add basic_auth to its file, or copies: { public: true }',
    );
  else if (served.length > 0 && served.every(({ domains }) => domains.length === 0) && hasPublicIngress(app))
    lines.push(
      `${name} has no domain, so that address works only on the servers. ${toReach(served[0]!)}`,
      'To make it public: selfman deploy --domain NAME',
    );

  if (isOffline)
    lines.push(`${name} cannot reach the outside. To allow that, add to its file: copies: { online: true }`);

  return lines;
}
