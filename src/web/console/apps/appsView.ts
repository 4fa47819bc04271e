import { h, type JSX } from 'preact';
import {
  type AppReport,
  type CertificateReport,
  type DataReport,
  localApp,
  stateOfApp,
} from '../../../management/httpApi/index.ts';
import { useEvents } from '../parts/events.ts';
import { amount, moment } from '../parts/format.ts';
import { card, link, note, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import { linkTo, type ViewProps } from '../parts/route.ts';
import { AppDetails } from './appDetails.ts';
import { AppLog } from './appLog.ts';
import { CallableView } from './callableView.ts';
import { dataCard } from './dataTable.ts';
import { LocalProgram, LocalProgramLink } from './localProgram.ts';

const refreshMs = 15_000;

/** The list of applications, one of them, or its log. Browsers allow few connections, so each has only one stream. */
export function AppsView(props: ViewProps): JSX.Element {
  const { app, log, type, name } = props.query;
  if (app !== undefined && type !== undefined) return h(CallableView, { key: `${app} ${type}`, app, type, name });
  if (app !== undefined && log !== undefined)
    return h(AppLog, { key: `${app} ${log}`, app, part: log, login: props.login });
  return h(LiveApps, props);
}

function LiveApps(props: ViewProps): JSX.Element {
  const apps = useEvents<readonly AppReport[]>('apps?watch');
  const name = props.query['app'];
  return stack(
    whenLoaded(apps, (all) => {
      if (name === undefined) return h(AppList, { ...props, apps: all });
      const app = all.find((one) => one.name === name);
      if (app === undefined && name === localApp) return h(LocalProgram, props);
      return app === undefined ? note(`There is no application ${name}.`) : h(AppDetails, { ...props, key: name, app });
    }),
  );
}

function AppList({ apps, login }: ViewProps & { readonly apps: readonly AppReport[] }): JSX.Element {
  const data = useJson<readonly DataReport[]>('app-data', refreshMs).value ?? [];
  const certificates = useJson<readonly CertificateReport[]>('certificates?missing', refreshMs).value ?? [];
  const rowOf = (app: AppReport) => [
    link(linkTo('apps', { app: app.name }), app.name),
    h('span', { class: 'text' }, toned(stateOfApp(app).severity, stateOfApp(app).text)),
    app.release > 0 && `v${app.release}`,
    app.services.map(({ name }) => name).join(', '),
    app.instances.length,
    amount(app.services.reduce((sum, service) => sum + service.requestsPerSecond, 0)),
    moment(app.deployedAtMs),
  ];
  const titles = ['Application', 'State', 'Release', 'Services', 'Instances', 'Requests per second', 'Deployed'];
  const certificateRows = table('Certificates', ['Domain', 'Expires', 'Renewal'], certificates, (one) => [
    one.domain,
    one.expiresMs === 0 ? 'not issued' : moment(one.expiresMs),
    h(
      'span',
      { class: 'text' },
      one.problem ? toned('bad', one.problem) : one.isGiven ? 'by an operator' : 'automatic',
    ),
  ]);
  return stack(
    card(
      'All applications',
      undefined,
      table('Applications', titles, apps, rowOf, 'None yet. selfman deploy FOLDER runs one.'),
    ),
    apps.every(({ name }) => name !== localApp) && h(LocalProgramLink, { login }),
    dataCard(data, login),
    certificates.length > 0 && card('Certificates', undefined, certificateRows),
  );
}
