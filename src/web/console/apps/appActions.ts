import type { ComponentChildren } from 'preact';
import type { AppReport, DataReport, LoginReport } from '../../../management/httpApi/index.ts';
import { action } from '../parts/actions.ts';
import { mayDeploy, sendChange } from '../parts/changeRequests.ts';
import { pathWith } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';

/** The buttons that restart, stop and start an application. Like all below, they exist only if the user may use them. */
export function lifecycleButtons({ name, isStopped }: AppReport, login: LoginReport): ComponentChildren {
  const buttonOf = (verb: string, text: string, outcome: string): ComponentChildren =>
    action(
      verb,
      { verb, text, title: `${verb} ${name}`, command: `selfman apps ${verb.toLowerCase()} ${name}` },
      async () => {
        await sendChange(login, 'POST', `apps/${name}/${verb.toLowerCase()}`);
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
    await sendChange(login, 'POST', pathWith(`apps/${app}/restart`, { service }));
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
    await sendChange(login, 'POST', pathWith(`apps/${app}/scale`, { service: name, instances }));
    return `The number of instances of ${name} is now ${instances}.`;
  };
  return login.mayOperate && action('Scale', question, scale);
}

export function removeButton({ name, expiresMs }: AppReport, login: LoginReport): ComponentChildren {
  const question = {
    title: `Remove ${name}`,
    verb: 'Remove',
    isDestructive: true,
    text:
      expiresMs === undefined
        ? 'Its instances stop, and it answers no requests. Its data stays, and you can bring it back.'
        : 'It is a preview, so its data is deleted too. You cannot bring it back.',
    command: `selfman apps remove ${name}`,
  };
  const remove = async (): Promise<string> => {
    await sendChange(login, 'DELETE', `apps/${name}`);
    location.hash = linkTo('apps');

    return `${name} is removed.`;
  };

  return mayDeploy(login) && action('Remove', question, remove);
}

export function bringBackButton(name: string, login: LoginReport): ComponentChildren {
  const question = {
    title: `Bring ${name} back`,
    verb: 'Bring back',
    text: 'It gets its releases, variables, domains and data again.',
    command: `selfman apps restore ${name}`,
  };
  const bringBack = async (): Promise<string> => {
    await sendChange(login, 'POST', `apps/${name}/restore`);
    return `${name} is back, as it was before its removal.`;
  };

  return mayDeploy(login) && action('Bring back', question, bringBack);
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
    await sendChange(login, 'POST', pathWith(`app-data/${app}/${service}/lead`, { peer }));
    return `Peer ${peer} is becoming the primary of ${app}.${service}.`;
  };

  const isPossible = (kind === 'database' || isVolume) && state !== 'unused' && choices.length > 0;
  return isPossible && mayDeploy(login) && action('Move', question, move);
}
