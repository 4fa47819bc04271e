import type { AppReport } from '../../../management/httpApi/index.ts';

type Service = AppReport['services'][number];

export function readyInstances({ instances }: AppReport, service: Service): number {
  return instances.filter((one) => one.service === service.name && one.state === 'ready').length;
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
