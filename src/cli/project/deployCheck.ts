import { addressesIn } from '../../apps/hosting/index.ts';
import { kindOf } from '../../apps/hosting/service/index.ts';
import type { AppSetup } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import type { DeployedApp } from './appFolder.ts';
import { guessSetup } from './appSetup.ts';
import { chosenAppIn, type FormatFlags, withNames } from './chosenApp.ts';
import { InvalidFiles } from './invalidFiles.ts';
import { outlookOf } from './outlook.ts';
import { packedRelease, releaseLine } from './packedFiles.ts';
import { planLines } from './planLines.ts';

export interface CheckFlags extends FormatFlags, PeerFlags {
  readonly json?: boolean;
}

const failoverNeeds =
  'The failover lines assume three servers, and a synchronous standby for each database and volume.';
const volumeNeeds = 'If your servers cannot mount replicated volumes, the deployment will warn you.';

/** Says what a deployment would run. It changes nothing, and needs no running system. */
export async function checkDeployment(folder: string, flags: CheckFlags): Promise<void> {
  try {
    const host = { shell: process.env, setupOf: (name: string) => guessSetup(name, flags) };
    const named = await chosenAppIn(folder, flags, host).then((chosen) => withNames(chosen, flags, host));
    const app = withLossNote(named, await host.setupOf(named.name));
    const packed = await packedRelease(app);

    console.log(flags.json ? jsonOf(app) : planTextOf(app, packed));
  } catch (error) {
    if (!flags.json || !(error instanceof Exit)) throw error;

    console.log(
      JSON.stringify({ problems: error instanceof InvalidFiles ? error.problems : [{ text: error.message }] }),
    );
    throw new Exit(error.code, '');
  }
}

export function withLossNote(app: DeployedApp, { liveDomains = [], inheritedNames = [] }: AppSetup): DeployedApp {
  const kept = addressesIn(app.file).map(({ domain }) => domain);
  const served = [...liveDomains.map(({ domain }) => domain), ...inheritedNames];
  const lost = new Set(served.filter((domain) => !kept.includes(domain)));
  if (lost.size === 0) return app;

  return { ...app, notes: [...app.notes, `Warning: ${app.name} would no longer serve ${[...lost].join(', ')}.`] };
}

function jsonOf({ name, source, file, files, notes }: DeployedApp): string {
  const services = file.services.map((service) => ({ ...service, ...outlookOf(service) }));

  return JSON.stringify({ ...file, services, name, source, files, notes, problems: [] });
}

export function planTextOf(app: DeployedApp, packed: Buffer): string {
  const hasContainers = app.file.services.some((one) => kindOf(one) === 'container');
  const needs = hasContainers
    ? ['Checked only when you deploy: the images, free ports, and whether the peers can run containers.']
    : [];

  return [
    releaseLine(app, packed),
    ...planLines(app.file),
    ...app.notes,
    failoverNeeds,
    ...needs,
    ...(app.file.services.some((one) => outlookOf(one).onLoss === 'volume') ? [volumeNeeds] : []),
    'No problems. Nothing was deployed.',
  ].join('\n');
}
