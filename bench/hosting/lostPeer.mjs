import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { DeployedApps, goal, pause, Requests } from './deployedApps.mjs';

const shop = fileURLToPath(new URL('../../examples/shop', import.meta.url));

/** Returns the instance processes that run in a peer's folder. */
function leftOf({ data }) {
  const all = execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' }).split('\n');
  return all.filter((line) => line.includes(`${data}/apps`)).length;
}

export const experiment = {
  title: 'kill -9 of a peer that runs instances',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    await apps.deployFolder(shop);
    const all = await apps.ready();
    const { peer: name } = all.find(({ service }) => service === 'web');
    const peer = apps.system.peers.find((one) => one.name === name);
    const requests = new Requests(await apps.ingress(name));
    await pause(3_000);
    const isBack = async () => (await apps.ready()).filter((one) => one.peer !== name).length === all.length;
    const ended = apps.system.lose(peer);
    const seconds = await apps.system.until('all instances on other peers', isBack, 60_000);
    await ended;
    await pause(Math.max(0, 6_000 - 1_000 * seconds));
    const left = leftOf(peer);
    const { failures } = await requests.end();
    await apps.stop();
    const gets = failures.filter(({ method }) => method === 'GET').length;
    return {
      method:
        'The shop in `examples/shop`: pages, prices and orders. Requests arrive at another peer than the one that dies.',
      columns: ['seconds until all instances answer again', 'failed GET', 'failed POST', 'processes left after 6 s'],
      rows: [[seconds, gets, failures.length - gets, left]],
      goals: [
        goal('failed GET', gets, '≤ 10', gets <= 10),
        goal('seconds until all instances answer', seconds, '≤ 10', seconds <= 10),
        goal('processes left after 6 s', left, '0', left === 0),
      ],
    };
  },
};
