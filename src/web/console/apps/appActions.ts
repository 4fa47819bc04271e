import type { ComponentChildren } from 'preact';
import type { AppReport, Changed, DataReport, LoginReport } from '../../../management/httpApi/index.ts';
import { action, withDeployKey } from '../parts/actions.ts';
import { pathWith } from '../parts/requests.ts';

/** The buttons that restart, stop and start an application. Like all below, they exist only if the user may use them. */
export function lifecycleButtons({ name, isStopped }: AppReport, login: LoginReport): ComponentChildren {
  const buttonOf = (verb: string, text: string, outcome: string): ComponentChildren =>
    action(
      verb,
      { verb, text, title: `${verb} ${name}`, command: `selfman apps ${verb.toLowerCase()} ${name}` },
      async () => {
        await withDeployKey(login, 'POST', `apps/${name}/${verb.toLowerCase()}`);
        return `${name} ${outcome}.`;
      },
    );
  if (!login.mayOperate) return undefined;
  if (isStopped) return buttonOf('Start', 'Its instances start again.', 'is starting');
  return [
    buttonOf('Restart', 'Its instances are replaced by new ones.', 'is restarting'),
    buttonOf('Stop', 'It answers no requests until it is started again. Its data stays.', 'is stopping'),
  ];
}

export function restartButton(app: string, service: string, login: LoginReport): ComponentChildren {
  const question = {
    title: `Restart ${service} of ${app}`,
    verb: 'Restart',
    text: 'Its instances are replaced by new ones. The other services go on.',
    command: `selfman apps restart ${app}.${service}`,
  };
  const restart = async (): Promise<string> => {
    await withDeployKey(login, 'POST', pathWith(`apps/${app}/restart`, { service }));
    return `${app}.${service} is restarting.`;
  };
  return login.mayOperate && action('Restart', question, restart);
}

export function scaleButton(
  app: string,
  { name, min, max }: AppReport['services'][number],
  login: LoginReport,
): ComponentChildren {
  const question = {
    title: `Scale ${name} of ${app}`,
    verb: 'Scale',
    fields: [{ label: 'Instances: a number, or a range such as 2-6', value: min === max ? `${min}` : `${min}-${max}` }],
    command: `selfman scale ${app}.${name}=INSTANCES`,
  };
  const scale = async ([instances]: readonly string[]): Promise<string> => {
    await withDeployKey(login, 'POST', pathWith(`apps/${app}/scale`, { service: name, instances }));
    return `The number of instances of ${name} is now ${instances}.`;
  };
  return login.mayOperate && action('Scale', question, scale);
}

export function rollbackButton(app: string, to: number, login: LoginReport): ComponentChildren {
  const question = {
    title: `Roll ${app} back to v${to}`,
    verb: 'Roll back',
    text: `The files, domains and secrets of v${to} replace the current ones. Stored data stays as it is.`,
    command: `selfman rollback ${app} --to ${to}`,
  };
  const rollBack = async (): Promise<string> => {
    const response = await withDeployKey(login, 'POST', `apps/${app}/rollback?to=${to}`);
    const { dropped } = (await response.json()) as Changed;

    return `${app} is going back to v${to}${dropped ? `, and no longer serves ${dropped.join(', ')}` : ''}.`;
  };
  return login.mayOperate && login.hasAllKeys && action('Roll back', question, rollBack);
}

/** Offers only copies that follow the primary. A failover that loses commits needs the command line. */
export function primaryButton(
  { app, service, kind, isVolume, state, copies }: DataReport,
  login: LoginReport,
): ComponentChildren {
  const choices = copies.filter((copy) => copy.state === 'following').map(({ peer }) => peer);
  const question = {
    title: `Move the primary of ${app}.${service}`,
    verb: 'Move',
    text: isVolume ? 'The service restarts on that peer.' : 'Open connections to the database break.',
    fields: [{ label: 'New primary', choices }],
    command: `selfman apps promote ${app}.${service} PEER`,
  };

  const move = async ([peer]: readonly string[]): Promise<string> => {
    await withDeployKey(login, 'POST', pathWith(`app-data/${app}/${service}/lead`, { peer }));
    return `Peer ${peer} is becoming the primary of ${app}.${service}.`;
  };

  const isPossible = (kind === 'database' || isVolume) && state !== 'unused' && choices.length > 0;
  return isPossible && login.mayOperate && login.hasAllKeys && action('Move', question, move);
}
