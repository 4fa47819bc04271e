import type { AppReport, Finding } from '../../../httpApi/index.ts';

type Service = AppReport['services'][number];

export function readyInstances({ instances }: AppReport, service: Service): number {
  return instances.filter((one) => one.service === service.name && one.state === 'ready').length;
}

/** Returns the state of an application in a few words. */
export function stateOf(app: AppReport): Finding {
  const { isStopped, rollout, instances, services } = app;
  if (isStopped) return { severity: 'warn', text: 'stopped' };

  const failing = instances.find(({ state }) => state === 'failing');
  if (failing !== undefined) return { severity: 'bad', text: `failing on ${failing.peer}: ${failing.problem}` };
  if (services.some(({ data }) => data?.state === 'unavailable')) return { severity: 'bad', text: 'data unavailable' };
  if (rollout?.phase === 'failing') return { severity: 'bad', text: `v${rollout.to} fails: ${rollout.reason}` };
  if (rollout?.phase === 'back') return { severity: 'warn', text: `v${rollout.to} was rolled back: ${rollout.reason}` };
  if (rollout !== undefined && rollout.phase !== 'live')
    return { severity: 'warn', text: `v${rollout.to} is being rolled out` };

  const isWhole = services.every(
    (service) => service.kind === 'store' || readyInstances(app, service) >= service.wanted,
  );
  return isWhole ? { severity: 'good', text: 'running' } : { severity: 'warn', text: 'starting' };
}

/** Names below `localhost` lead to this machine. From another one only a domain leads to a service. */
export function addressOf({ name, ingresses }: AppReport, { path, domains }: Service): string | undefined {
  const port = ingresses
    .find(({ address }) => address !== '')
    ?.address.split(':')
    .at(-1);
  const host = /^(localhost|127\.|\[::1\])/.test(location.hostname) ? `${name}.localhost` : domains[0];
  return path === '' || host === undefined || port === undefined ? undefined : `http://${host}:${port}${path}`;
}
