import { setTimeout as pause } from 'node:timers/promises';
import type { AppReport } from '../../management/httpApi/index.ts';
import { deployPollMs, returnMsMax, returnRestartsMax } from '../core/limits.ts';

/** Waits until the live release serves again, or clearly does not. */
export async function untilServing(read: () => Promise<AppReport>): Promise<AppReport> {
  const endMs = performance.now() + returnMsMax;

  for (; ; await pause(deployPollMs)) {
    const app = await read();
    const isLooping = app.instances.some(
      ({ release, state, restarts }) => release === app.release && state === 'failing' && restarts >= returnRestartsMax,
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

  const hasData = services.some(({ data, kind }) => data !== undefined || kind === 'store');
  const advice = `The failed release may have changed the data. If v${release} refuses it, deploy the newer version again, or see selfman backups restore.`;
  return [`v${release} does not serve yet. See selfman logs ${name}.`, ...outages, ...(hasData ? [advice] : [])].join(
    '\n',
  );
}

/** Returns a line for each service that has no healthy instance of the live release. */
export function outagesOf({ release, services, instances }: AppReport): readonly string[] {
  return services.flatMap(({ name, wanted }) => {
    const own = instances.filter((one) => one.service === name && one.release === release);
    if (wanted === 0 || own.some(({ state, failedCheck }) => state === 'ready' && failedCheck === undefined)) return [];

    return `${name}: ${own.find(({ problem }) => problem !== '')?.problem ?? 'no instance is ready'}`;
  });
}

/** Returns what does not work in a release that is live. */
export function liveWarnings({ name: app, services, instances }: AppReport): readonly string[] {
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
  ];
}
