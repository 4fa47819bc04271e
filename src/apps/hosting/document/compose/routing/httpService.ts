import { isDatabaseImage, isToolImage } from '../../../service/index.ts';
import type { Draft } from '../service/draft.ts';
import { isBlindProxy } from './blindProxy.ts';
import { followedLabelsOf, httpPortOf, openPortOf, tlsPortOf } from './httpPort.ts';
import { sitesOf } from './siteVariables.ts';

const helperPattern = /worker|sidekiq|celery|cron|schedul|queue|stream|socket|migrat|backup|metrics/;

/** Returns the services that could get the requests for an application, the most likely one first. */
export function rankedServices(drafts: readonly Draft[]): readonly Draft[] {
  const candidates = drafts.filter((draft) => !isDatabaseImage(draft.container.source) && !isBlindProxy(draft, drafts));

  return candidates.sort((a, b) => rankOf(b, drafts) - rankOf(a, drafts));
}

/** Whether its file gives it an address, by a variable or by the labels for a proxy. */
export function hasHint(draft: Draft): boolean {
  return sitesOf(draft).length > 0 || followedLabelsOf(draft)?.isLocal === false;
}

/** Whether its file means it to get requests from anyone. */
export function isMeantForVisitors(draft: Draft): boolean {
  if (followedLabelsOf(draft)?.guard !== undefined) return false;

  return hasHint(draft) || (openPortOf(draft) ?? (draft.remembered.followsHints && tlsPortOf(draft))) !== undefined;
}

function isGuarded(draft: Draft): boolean {
  const { guard, users } = followedLabelsOf(draft) ?? {};

  return (guard ?? users) !== undefined;
}

/** Each sign outweighs all later ones. Applications from before version 0.6.0 keep their choice, so some do not count there. */
function rankOf(draft: Draft, drafts: readonly Draft[]): number {
  const { service, container, ports, remembered } = draft;
  const isNew = remembered.followsHints === true;
  const path = followedLabelsOf(draft)?.path ?? sitesOf(draft)[0]?.path ?? '/';

  const signs = [
    !isToolImage(container.source),
    !isGuarded(draft) || drafts.every((one) => isGuarded(one) || !isMeantForVisitors(one)),
    isNew && tlsPortOf(draft) !== undefined,
    isNew && path === '/',
    hasHint(draft),
    isMeantForVisitors(draft) || (ports.length > 0 && httpPortOf(draft) !== undefined),
    isNew && !helperPattern.test(service.name),
    isMeantForVisitors(draft),
    service.name !== 'backend',
    ports.some(({ published }) => published === 80),
    /^(nginx|caddy|proxy|frontend)$/.test(service.name),
    /^(web|app)$/.test(service.name),
    drafts.every((other) => !other.container.waitsFor?.some((one) => one.service === service.name)),
    isNew && httpPortOf(draft) !== undefined,
  ];

  return signs.reduce((rank, sign) => 2 * rank + Number(sign), 0);
}
