import { cellNames, cells, noteOf } from './lab.mjs';

const sizes = [16, 128, 1_024, 16_384, 131_072, 1_048_576];
/**
 * The size that fits the window of one HTTP/2 stream: the generator's etcd client does not wait for a larger window.
 */
const etcdBytesMax = 60_000;
const etcdGoal = { valueBytes: 16_384, ratioMin: 2 };

function jobOf(work, valueBytes) {
  const isLarge = valueBytes > 100_000;
  return { work, callers: isLarge ? 8 : 64, options: { valueBytes, keys: isLarge ? 100 : 1_000 } };
}

async function run(lab) {
  const rows = [];
  const goals = [];
  for (const valueBytes of sizes) {
    for (const work of ['put', 'get']) {
      const job = jobOf(work, valueBytes);
      const contestants = [['selfman', job], ...(valueBytes > etcdBytesMax ? [] : [['etcd', job]])];
      const [ours, etcd] = await lab.inTurns(...contestants);
      const theirs = etcd === undefined ? ['', '', '', '', ''] : [...cells(etcd), Number(etcd.ratio.toFixed(2))];
      const megabytes = (ours.rate * valueBytes) / 1e6;
      rows.push([
        work,
        valueBytes,
        ...cells(ours),
        megabytes.toFixed(1),
        ...theirs,
        noteOf(ours, ...(etcd ? [etcd] : [])),
      ]);
      if (work === 'put' && valueBytes === etcdGoal.valueBytes) goals.push(goalOf(etcd));
    }
  }
  const columns = ['work', 'bytes', ...cellNames('selfman'), 'MB/s', ...cellNames('etcd'), 'ratio', 'generator'];
  return {
    method:
      '64 callers over 1,000 keys, 8 over 100 keys where values are above 100,000 bytes. Gets follow the puts of the same size. Beside etcd are values that its streams take at once.',
    columns,
    rows,
    goals,
  };
}

function goalOf({ ratio }) {
  const { ratioMin } = etcdGoal;
  const figure = Number(ratio.toFixed(2));
  return { what: 'puts of 16 KiB: times etcd', figure, goal: `at least ${ratioMin}`, isMet: figure >= ratioMin };
}

const jobs = [{ ...jobOf('put', sizes.at(-1)), title: 'put of 1 MiB' }];

export const measurement = { title: 'Values of 16 bytes to 1 MiB', beside: ['etcd'], jobs, run };
