import type { ActionOf } from '../action.ts';

export function textOfDataAction({ app, service, change, peer, isVolume }: ActionOf<'data'>): string {
  const [data, commits] = isVolume ? [`the volume of ${service}`, 'writes'] : [`the database ${service}`, 'commits'];
  const texts = {
    lead: `${peer} leads ${data}`,
    standby: `${commits} of ${data} wait for ${peer}`,
    alone: `${commits} of ${data} are only on ${peer}`,
    wait: `${data} waits for ${peer}, which alone has all ${commits}`,
    hold: `${peer} holds the folder of ${service}`,
    copy: `${peer} gets a copy of the data of ${service}`,
  };
  return `application ${app}: ${texts[change]}`;
}
