import { httpPortAmong, isProxyImage } from '../../../service/index.ts';
import { parsePort } from '../../readers/tcpFields.ts';
import { at } from '../model/setting.ts';
import type { Draft } from '../service/draft.ts';
import { type ProxyLabels, proxyLabelsOf } from './proxyLabels.ts';
import { sitesOf } from './siteVariables.ts';

export const httpsPort = 443;

/** Applications from before version 0.6.0 keep the routes that they got without them. */
export function followedLabelsOf(draft: Draft): ProxyLabels | undefined {
  return draft.remembered.followsHints && proxyLabelsOf(draft);
}

/** Returns the port for HTTP among those that its file opens to everyone. */
export function openPortOf({ ports, remembered }: Draft): number | undefined {
  const open = ports.filter(
    ({ setting, isRestricted, isOnDemand }) =>
      !isRestricted && !isOnDemand && (at(setting, 'app_protocol')?.text ?? 'http') === 'http',
  );
  const atUsualPort = remembered.followsHints && open.find(({ published }) => published === 80);

  return atUsualPort?.target ?? httpPortAmong(open.map(({ target }) => target));
}

/** Returns the port at which it ends TLS for visitors itself. At another public port that is mostly a test certificate. */
export function tlsPortOf(draft: Draft): number | undefined {
  const { service, container, remembered } = draft;
  const needsTls = remembered.followsHints && (isProxyImage(container.source) || openPortOf(draft) === undefined);

  const plainPort = service.publicPorts?.find(({ published }) => published === 80)?.target;
  const others = service.publicPorts?.filter(({ target }) => target !== plainPort);

  return others?.find(({ published, target }) => published === httpsPort || (needsTls && target === httpsPort))?.target;
}

/** Returns undefined if only the image can tell. */
export function httpPortOf(draft: Draft): number | undefined {
  const { definition, container, ports } = draft;
  const among = (texts: readonly (string | undefined)[]): number | undefined =>
    httpPortAmong(texts.flatMap((one) => parsePort(one ?? '') ?? []));

  const exposed = at(definition, 'expose')?.items?.map(({ text = '' }) => text.replace('/tcp', '')) ?? [];
  const probe = /http:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d*))?/.exec(
    container.check?.test?.join(' ') ?? '',
  );

  const sites = sitesOf(draft);
  const routed = draft.remembered.followsHints ? sites.filter(({ site }) => site === sites[0]!.site) : sites;

  return (
    among(routed.map(({ port }) => port)) ??
    followedLabelsOf(draft)?.port ??
    openPortOf(draft) ??
    among([...ports.flatMap(({ target, isOnDemand }) => (isOnDemand ? [] : String(target))), ...exposed]) ??
    among(probe ? [probe[1] ?? '80'] : [])
  );
}
