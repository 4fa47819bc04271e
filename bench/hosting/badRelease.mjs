import { DeployedApps, goal, Requests, server } from './deployedApps.mjs';

/** It passes its health check, and fails every other request. */
const failing = server("response.statusCode = request.headers['x-request-id'] ? 500 : 200; response.end('bad')");
const cases = [
  { name: 'answers 500', text: failing, most: 5, failuresMost: 40 },
  { name: 'takes twice as long', text: server("response.end('slow')", 45), most: 15, failuresMost: 0 },
  { name: 'listens on port 3000', text: server('').replace(/process\.env\.PORT/, '3000'), most: 15, failuresMost: 0 },
];

export const experiment = {
  title: 'Bad releases are taken back',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    await apps.deploy(server("response.end('v1')"));
    const ingress = await apps.ingress();
    const [rows, goals] = [[], []];
    for (const { name, text, most, failuresMost } of cases) {
      const requests = new Requests(ingress);
      const { said } = await apps.deploy(text);
      const { failures } = await requests.end();
      const { rollout } = await apps.app();
      // Measured from the moment when the new release gets requests or fails to start.
      const seconds = rollout.tookMs / 1_000;
      const reason = said.split('\n').find((line) => line.includes('taken back')) ?? said;
      rows.push([name, seconds, failures.length, reason.slice(0, 160)]);
      const isMet = rollout.phase === 'back' && seconds <= most && failures.length <= failuresMost;
      goals.push(
        goal(
          `${name}: seconds, failed requests`,
          `${seconds.toFixed(1)}, ${failures.length}`,
          `≤ ${most}, ≤ ${failuresMost}`,
          isMet,
        ),
      );
    }
    await apps.stop();
    return {
      method:
        'Each release is deployed beside a good one that answers after 20 ms. The time is that of the whole rollout, with the start of the first instance.',
      columns: ['the release', 'seconds until it is taken back', 'failed requests', 'what the command says'],
      rows,
      goals,
    };
  },
};
