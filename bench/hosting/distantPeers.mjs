import { median } from '../store/lab.mjs';
import { goal, pause } from './deployedApps.mjs';
import { deployWhere, withTestBed } from './testBedApp.mjs';

const roundTripMs = 80;
const clientsPerPeer = 4;
const requestsPerClient = 200;
/** Time for the peers to measure their round trips, and to learn of all instances. */
const settleMs = 10_000;

/** Sends requests one after another on one connection, and returns a sample for each. */
async function runClient({ name, clients, host, address }) {
  const options = `--silent --show-error --fail --fail-early --max-time 10 --rate 25/s -w ' %{time_total}\\n'`;
  const output = await clients.run(
    `curl ${options} -H 'Host: where.localhost' 'http://${host}/[1-${requestsPerClient}]'`,
  );
  const lines = output.trim().split('\n');

  return lines.map((line) => {
    const [servedAt, seconds] = line.split(' ');

    return { peer: name, isLocal: servedAt === address, ms: Number(seconds) * 1_000 };
  });
}

async function measure(bed) {
  await bed.network.shapeAll({ delayMs: roundTripMs / 2 });
  await bed.startSystem();

  const [empty] = await deployWhere(bed, bed.machines.length);
  if (empty !== undefined) throw new Error(`peer ${empty.name} has no instance`);
  await pause(settleMs);

  const clients = bed.machines.flatMap((machine) => Array.from({ length: clientsPerPeer }, () => runClient(machine)));
  const samples = await Promise.all(clients);

  return samples.flat();
}

function summarize(samples) {
  return {
    localShare: samples.filter(({ isLocal }) => isLocal).length / samples.length,
    medianMs: median(samples.map(({ ms }) => ms)),
  };
}

export const experiment = {
  title: `An instance on each of three peers that are ${roundTripMs} ms apart`,
  async run() {
    const samples = await withTestBed({}, measure);
    const { localShare, medianMs } = summarize(samples);

    const rows = ['a', 'b', 'c'].map((name) => {
      const summary = summarize(samples.filter(({ peer }) => peer === name));

      return [name, summary.localShare, summary.medianMs];
    });

    return {
      method: `Three peers run on the test bed, with round trips of ${roundTripMs} ms between them and no delay to their clients. At each peer ${clientsPerPeer} clients send ${requestsPerClient} requests each, up to 25 a second. A response names the machine of its instance.`,
      columns: ['peer', 'share that crosses no link', 'median ms'],
      rows,
      goals: [
        goal('share of requests that cross no link', localShare, '> 0.5', localShare > 0.5),
        goal('median ms', medianMs, `< ${roundTripMs}`, medianMs < roundTripMs),
      ],
    };
  },
};
