import { DeployedApps, goal, pause, Requests, server } from './deployedApps.mjs';

export const experiment = {
  title: 'The manager dies during a rollout',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    await apps.deploy(server("response.end('v1')"));
    const { reservedCell } = await apps.system.ask('/status');
    const manager = apps.system.peers.find(({ name }) => name === reservedCell.leader);
    const requests = new Requests(await apps.ingress(manager.name), 20);
    const deploying = apps.deploy(server("response.end('v2')"));
    await apps.system.until('the rollout', async () => (await apps.app())?.rollout?.to === 2, 20_000);
    await pause(2_000);
    await apps.system.lose(manager);
    const isOver = async () => {
      const app = await apps.app();
      const releases = new Set((await apps.ready()).map(({ release }) => release));
      return ['live', 'back'].includes(app?.rollout?.phase) && releases.size === 1 && (await apps.ready()).length === 2;
    };
    const seconds = await apps.system.until('one release', isOver, 180_000);
    const { rollout } = await apps.app();
    const { failures } = await requests.end();
    await deploying;
    await apps.stop();
    return {
      method:
        'The peer that decides about the applications is killed two seconds after a rollout has begun. 20 requests per second: the new manager judges the release anew.',
      columns: ['seconds until one release serves', 'the rollout ended', 'failed requests'],
      rows: [[seconds, rollout.phase, failures.length]],
      goals: [goal('seconds until one release serves', seconds, '≤ 30', seconds <= 30)],
    };
  },
};
