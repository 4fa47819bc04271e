import { h, type JSX } from 'preact';
import {
  type AppReport,
  type CertificateReport,
  localApp,
  type SourceReport,
} from '../../../management/httpApi/index.ts';
import { AppPage } from '../appPage/appPage.ts';
import { NewApp } from '../deploy/newApp.ts';
import { findingsCard } from '../parts/findings.ts';
import { stack, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import type { ViewProps } from '../parts/route.ts';
import { AppList } from './appList.ts';
import { CallableView } from './callableView.ts';
import { LocalProgram } from './localProgram.ts';

const refreshMs = 2_000;
const certificatesMs = 15_000;

/** What all pages about applications know. */
export interface AppsProps extends ViewProps {
  readonly apps: readonly AppReport[];
  readonly sources: readonly SourceReport[];
  readonly certificates: readonly CertificateReport[];
}

/** The list of applications, the form for a new one, or the page of one. */
export function AppsView(props: ViewProps): JSX.Element {
  const { app, type, name } = props.query;
  if (app !== undefined && type !== undefined) return h(CallableView, { key: `${app} ${type}`, app, type, name });

  return h(LiveApps, props);
}

/** It polls, because a browser allows few connections, and a log and a deployment need one each. */
function LiveApps(props: ViewProps): JSX.Element {
  const apps = useJson<readonly AppReport[]>('apps', refreshMs);
  const sources = useJson<readonly SourceReport[]>('sources', refreshMs).value ?? [];
  const certificates = useJson<readonly CertificateReport[]>('certificates?missing', certificatesMs).value ?? [];
  const isList = props.query['app'] === undefined && props.query['new'] === undefined;

  return h(
    'div',
    { class: 'apps' },
    stack(
      // The problems are known also while the store does not answer.
      isList && findingsCard(props.overview.findings),
      whenLoaded(apps, (all) => pageOf({ ...props, apps: all, sources, certificates })),
    ),
  );
}

function pageOf(props: AppsProps): JSX.Element {
  const { app: name, new: kind } = props.query;
  if (kind !== undefined) return h(NewApp, props);
  if (name === undefined) return h(AppList, props);
  if (name === localApp && props.apps.every((one) => one.name !== name)) return h(LocalProgram, props);

  return h(AppPage, { ...props, key: name, name });
}
