import { httpPortAmong, isDatabaseImage, isToolImage } from '../containers/wellKnown.ts';
import { requestLimitProblem } from '../readers/requestLimitFields.ts';
import { routesOf } from '../readers/routeFields.ts';
import { parsePort } from '../readers/tcpFields.ts';
import type { Findings } from './model/findings.ts';
import { at, membersOf } from './model/setting.ts';
import type { Draft } from './service/draft.ts';
import { httpHintPattern } from './service/processKeys.ts';

const advice = 'x-selfman: { port: NUMBER }';

/** Gives the requests for the application to one service, unless `x-selfman` names some. */
export function routeRequests(drafts: readonly Draft[], findings: Findings): void {
  if (drafts.every(({ service }) => service.path === '')) chooseService(drafts, findings);

  const taken = new Set<string>();
  for (const draft of drafts.filter(({ service }) => service.path !== '')) {
    draft.container.port ??= portOf(draft);

    const routes = routesOf(draft.service);
    if (routes.some((route) => taken.has(route)))
      findings.report(draft.definition, 'Another service has the same path. Add domains or path to x-selfman.');
    for (const route of routes) taken.add(route);
  }

  for (const { service, definition } of drafts) {
    const problem = requestLimitProblem(service);
    if (problem !== undefined) findings.report(definition, problem);
  }
}

function chooseService(drafts: readonly Draft[], findings: Findings): void {
  const candidates = drafts.filter(
    (draft) => !isDatabaseImage(draft.container.source) && (hintsOf(draft).length > 0 || openPortOf(draft)),
  );
  const [chosen, ...others] = candidates.sort((a, b) => rankOf(b, drafts) - rankOf(a, drafts));
  if (chosen === undefined) {
    findings.notes.add(`No service gets HTTP requests. To choose one, give it ${advice}`);
    return;
  }

  chosen.service.path = '/';
  if (others.length === 0) return;

  const names = others.map(({ service }) => service.name).join(', ');
  findings.note(
    chosen.definition,
    `${chosen.service.name} gets the HTTP requests, not ${names}. To choose another service, give it ${advice}`,
  );
}

/** Each sign outweighs all later ones. */
function rankOf(draft: Draft, drafts: readonly Draft[]): number {
  const { service, container, ports } = draft;
  const signs = [
    !isToolImage(container.source),
    hintsOf(draft).length > 0,
    service.name !== 'backend',
    ports.some(({ published }) => published === 80),
    /^(nginx|caddy|proxy|frontend)$/.test(service.name),
    /^(web|app)$/.test(service.name),
    drafts.every((other) => !other.container.waitsFor?.some((one) => one.service === service.name)),
  ];

  return signs.reduce((rank, sign) => 2 * rank + Number(sign), 0);
}

/** Returns the port of each hint, or an empty text. */
function hintsOf({ definition }: Draft): readonly string[] {
  const matches = membersOf(at(definition, 'environment')).map(({ key }) => httpHintPattern.exec(key));
  return matches.flatMap((match) => (match === null ? [] : (match[1] ?? '')));
}

function openPortOf({ ports }: Draft): number | undefined {
  const open = ports.filter(
    ({ setting, isRestricted }) => !isRestricted && (at(setting, 'app_protocol')?.text ?? 'http') === 'http',
  );
  return httpPortAmong(open.map(({ target }) => target));
}

/** Returns undefined if only the image can tell. */
function portOf(draft: Draft): number | undefined {
  const { definition, container, ports } = draft;
  const among = (texts: readonly string[]): number | undefined =>
    httpPortAmong(texts.flatMap((one) => parsePort(one) ?? []));

  const exposed = at(definition, 'expose')?.items?.map(({ text = '' }) => text.replace('/tcp', '')) ?? [];
  const probe = /http:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d*))?/.exec(
    container.check?.test?.join(' ') ?? '',
  );

  return (
    among(hintsOf(draft)) ??
    openPortOf(draft) ??
    among([...ports.map(({ target }) => String(target)), ...exposed]) ??
    among(probe ? [probe[1] ?? '80'] : [])
  );
}
