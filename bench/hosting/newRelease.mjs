import { DeployedApps, goal, Requests, server } from './deployedApps.mjs';

export const experiment = {
  title: 'A good release replaces another one under load',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    await apps.deploy(server("response.end('v1')"));
    const requests = new Requests(await apps.ingress());
    const { seconds } = await apps.deploy(server("response.end('v2')"));
    const { responses, failures } = await requests.end();
    await apps.stop();
    return {
      method:
        'The application has no signal handler: it ends within an answer when it is told to. The new release is judged for 20 s with a tenth of the requests.',
      columns: ['seconds', 'answers of v1', 'answers of v2', 'failed requests'],
      rows: [[seconds, responses.get('v1') ?? 0, responses.get('v2') ?? 0, failures.length]],
      goals: [
        goal('failed requests', failures.length, '0', failures.length === 0),
        goal('seconds', seconds, '≤ 60', seconds <= 60),
      ],
    };
  },
};
