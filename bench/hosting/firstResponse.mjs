import { DeployedApps, goal, pause, Requests, server } from './deployedApps.mjs';

export const experiment = {
  title: 'A folder with a server, one command',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    const { seconds } = await apps.deploy(server("response.end('v1')"), 'shop', null);
    const requests = new Requests(await apps.ingress());
    await pause(2_000);
    const { responses, failures } = await requests.end();
    await apps.stop();
    return {
      method:
        'The folder has only `server.js`. The time is that of `selfman deploy`, which ends when the instance has run for 10 s.',
      columns: ['seconds to the first answer', 'answers then', 'failures'],
      rows: [[seconds, responses.get('v1') ?? 0, failures.length]],
      goals: [goal('seconds to the first answer', seconds, '≤ 30', seconds <= 30 && failures.length === 0)],
    };
  },
};
