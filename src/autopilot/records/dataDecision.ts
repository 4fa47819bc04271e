import type { ActionOf } from '../action.ts';

export function textOfDataAction({ app, service, change, peer }: ActionOf<'data'>): string {
  const texts = {
    lead: `${peer} leads the database ${service}`,
    standby: `commits of the database ${service} wait for ${peer}`,
    alone: `commits of the database ${service} are only on ${peer}`,
    wait: `the database ${service} waits for ${peer}, which alone has all commits`,
    hold: `${peer} holds the folder of ${service}`,
    copy: `${peer} gets a copy of the data of ${service}`,
  };
  return `application ${app}: ${texts[change]}`;
}
