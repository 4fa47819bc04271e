import { type AppReport, hasPublicIngress } from '../../management/httpApi/index.ts';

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
