import { builtCommit } from '../../test/fixtures/builtCommit.ts';
import { requirePackages } from '../shared/packages.mjs';
import { median } from '../store/lab.mjs';
import { goal } from './deployedApps.mjs';
import { deployWhere, withTestBed } from './testBedApp.mjs';

const baseline = '5f65bcea';
const connections = 32;
const seconds = 3;
const rounds = 11;
const warmUpRounds = 4;
const ratioMin = 0.95;

/** Starts a system with one instance, and returns a machine that must forward its requests. */
async function startForwarder(bed, checkout) {
  await bed.startSystem(checkout);
  const [forwarder] = await deployWhere(bed, 1);

  return forwarder;
}

/** Returns the requests per second. Throws if a request failed. */
async function rateAt({ clients, host }) {
  // The first requests wait for TLS handshakes between the peers, which can exceed the default timeout of 2 s.
  const options = `-t1 -c${connections} -d${seconds}s --timeout 10s`;
  const output = await clients.run(`wrk ${options} -H 'Host: where.localhost' http://${host}/`);

  const rate = Number(/Requests\/sec: +(\S+)/.exec(output)[1]);
  if (rate === 0 || /Non-2xx|Socket errors/.test(output)) throw new Error(`requests to ${host} failed:\n${output}`);

  return rate;
}

async function compare(oldBed, newBed) {
  const forwarders = { old: await startForwarder(oldBed, builtCommit(baseline)), new: await startForwarder(newBed) };
  const results = [];

  for (let round = 0; round < warmUpRounds + rounds; round++) {
    const order = round % 2 === 0 ? ['old', 'new'] : ['new', 'old'];
    const rates = {};

    for (const build of order) rates[build] = await rateAt(forwarders[build]);
    results.push(rates);
  }

  return results.slice(warmUpRounds);
}

export const experiment = {
  title: `Forwarding between peers beside commit ${baseline}`,
  async run() {
    requirePackages(['wrk']);

    // The baseline needs open firewalls.
    const layout = { isOpen: true };
    const results = await withTestBed(layout, (oldBed) => withTestBed(layout, (newBed) => compare(oldBed, newBed)));
    const ratio = median(results.map((rates) => rates.new / rates.old));

    return {
      method: `Each build runs three directly connected peers with TLS on a test bed, and an application with one instance. wrk keeps one request in flight on each of ${connections} connections to a peer without the instance. The builds take turns of ${seconds} s in alternating order. The figure is the median ratio of ${rounds} rounds.`,
      columns: ['round', `${baseline}: requests/s`, 'this build: requests/s', 'ratio'],
      rows: results.map((rates, round) => [round + 1, rates.old, rates.new, rates.new / rates.old]),
      goals: [goal(`of the rate of ${baseline}`, ratio, `≥ ${ratioMin}`, ratio >= ratioMin)],
    };
  },
};
