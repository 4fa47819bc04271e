import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { median } from '../store/lab.mjs';
import { goal, pause } from './deployedApps.mjs';
import { withTestBed } from './testBedApp.mjs';

const files = 100_000;
const megabitsPerSecond = 100;
const sampleMs = 100;
const restMs = 20_000;
const phaseMsMax = 900_000;

/** Commits the time ten times a second. A POST creates the small files, and a PUT stores an upload. */
const program = `import os, sqlite3, threading, time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

def tick():
    db = sqlite3.connect('data/app.db', isolation_level=None)
    db.executescript("pragma journal_mode = wal; create table t as select '' as text")
    while True:
        db.execute('update t set text = ?', (f'tick:{time.time() * 1000:.0f}',))
        time.sleep(0.1)

def fill():
    for i in range(${files}):
        os.makedirs(f'data/small/{i // 1000:02}', exist_ok=True)
        with open(f'data/small/{i // 1000:02}/{i}', 'wb') as file: file.write(os.urandom(2000))
    open('data/small/99/last', 'w').close()

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(204)
        self.end_headers()
    def do_POST(self):
        threading.Thread(target=fill).start()
        self.do_GET()
    def do_PUT(self):
        with open('data/video.part', 'wb') as file:
            for _ in range(1000): file.write(self.rfile.read(1000000))
        os.rename('data/video.part', 'data/video')
        self.do_GET()
    def log_message(self, *words): pass

threading.Thread(target=tick, daemon=True).start()
ThreadingHTTPServer((os.environ['HOST'], int(os.environ['PORT'])), Handler).serve_forever()
`;

function filesOn({ home }) {
  const stores = join(home, 'a/stores');
  return join(
    stores,
    readdirSync(stores).find((name) => name.startsWith('shop.web.')),
    'own/files',
  );
}

/** Returns the time of the last commit in a copy; 0 while its log is being replaced. */
function lastTickIn(folder) {
  try {
    const log = readFileSync(join(folder, 'app.db-wal'));
    const at = log.lastIndexOf('tick:');
    return Number(/^tick:(\d{13})/.exec(log.toString('latin1', at, at + 18))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/** Samples the age of the newest commit on a copy until `isDone`. Returns the seconds taken, the median and the maximum. */
async function watch(copies, isDone) {
  const beganMs = Date.now();
  const ages = [];

  for (let tickMs = 0; !isDone(Date.now() - beganMs); await pause(sampleMs)) {
    if (Date.now() - beganMs > phaseMsMax) throw new Error('the files do not reach the copies');

    tickMs = Math.max(tickMs, ...copies.map(lastTickIn));
    if (tickMs > 0) ages.push((Date.now() - tickMs) / 1_000);
  }

  return [(Date.now() - beganMs) / 1_000, median(ages), Math.max(...ages)];
}

async function measure(bed) {
  await bed.network.shapeAll({ megabitsPerSecond });
  for (const machine of bed.machines) machine.variables = { SELFMAN_VOLUMES: 'off' };
  await bed.startSystem();

  const folder = join(bed.first.home, 'shop');
  mkdirSync(folder);
  writeFileSync(join(folder, 'app.py'), program);
  writeFileSync(join(folder, 'selfman.yaml'), 'services:\n  web: { command: /usr/bin/python3 app.py, keep: data }\n');
  await bed.first.selfman('deploy ./shop');
  await bed.first.selfman('status --wait');

  const holder = bed.machine((await bed.first.data())[0].primary);
  const copies = bed.machines.filter((machine) => machine !== holder).map(filesOn);
  const hasArrived = (path) => () => copies.every((copy) => existsSync(join(copy, path)));
  await holder.clients.run('head -c 1000000000 /dev/urandom > video; sync video', phaseMsMax);

  await holder.request('shop', '/', '');
  const creation = await watch(copies, hasArrived('small/99/last'));
  const rest = await watch(copies, (ms) => ms > restMs);

  const options = `--silent --show-error --fail --limit-rate ${megabitsPerSecond * 125_000} -H 'Host: shop.localhost'`;
  const [upload] = await Promise.all([
    watch(copies, hasArrived('video')),
    holder.clients.run(`curl ${options} -T video 'http://${holder.host}/'`, phaseMsMax),
  ]);

  return [
    ['100,000 new files', ...creation],
    ['100,000 files at rest', ...rest],
    ['an upload of 1 GB beside them', ...upload],
  ];
}

export const experiment = {
  title: 'SQLite commits in a kept folder with many files and a large upload',
  async run() {
    const rows = await withTestBed({}, measure);
    const seconds = Math.max(...rows.map((row) => row.at(-1)));

    return {
      method: `Three peers run on the test bed, with ${megabitsPerSecond} Mbit/s between them and for the upload. The application commits the time ten times a second. The age of the newest commit in the files of the copies is read every ${sampleMs} ms, until both have the new files.`,
      columns: ['phase', 'seconds', 'median age in seconds', 'highest age in seconds'],
      rows,
      goals: [goal('seconds until a commit reaches a copy', seconds, '≤ 2', seconds <= 2)],
    };
  },
};
