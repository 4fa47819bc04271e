import { request } from 'node:http';
import { pause } from '../deployedApps.mjs';

/** Each POST stores an upload and then a row that refers to it. A GET checks the database and lists whole notes. */
const program = `import json, os, sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer
os.makedirs('data/uploads', exist_ok=True)
db = sqlite3.connect('data/notes.db', isolation_level=None)
db.executescript('pragma journal_mode = wal; create table if not exists notes (id integer primary key, text)')
upload = lambda id: f'data/uploads/{id % 50}'

class Notes(BaseHTTPRequestHandler):
    def do_POST(self):
        id = int(self.path[1:])
        with open(upload(id) + '.new', 'w') as file: file.write(f'{id:9}' * 1000)
        os.rename(upload(id) + '.new', upload(id))
        db.execute('insert or replace into notes values (?, randomblob(900))', (id,))
        self.reply(id)
    def do_GET(self):
        if self.path != '/check': return self.reply('ok')
        texts = [open(upload(id)).read() for id in range(50) if os.path.exists(upload(id))]
        broken = sum(text != text[:9] * 1000 for text in texts) + (db.execute('pragma integrity_check').fetchone()[0] != 'ok')
        self.reply({'broken': broken, 'ids': [id for id, in db.execute('select id from notes')]})
    def reply(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header('content-length', len(body))
        self.end_headers()
        self.wfile.write(body)
    def log_message(self, *words): pass

HTTPServer.request_queue_size = 100
HTTPServer((os.environ['HOST'], int(os.environ['PORT'])), Notes).serve_forever()
`;

export const notesApp = {
  'selfman.yaml': 'services:\n  web: { command: /usr/bin/python3 notes.py, keep: data }\n',
  'notes.py': program,
};

/** Returns the value of a response; undefined after a failure. */
function send(ingress, method, path) {
  const [host, port] = ingress.split(':');
  return new Promise((resolve) => {
    const sent = request({ host, port, method, path, headers: { host: 'shop.localhost' } }, async (response) => {
      const chunks = await response.toArray().catch(() => undefined);
      resolve(response.statusCode === 200 && chunks ? JSON.parse(Buffer.concat(chunks)) : undefined);
    });
    sent.on('error', () => resolve(undefined)).end();
  });
}

let lastId = 0;

/** Four clients that store notes, and remember when each was acknowledged. */
export class NoteWriters {
  #acknowledged = new Map();
  #fromId = lastId;
  #failures = 0;
  #isOver = false;
  #ingress;
  #ended;

  constructor(ingress) {
    this.#ingress = ingress;
    this.#ended = Promise.all([0, 1, 2, 3].map(() => this.#write()));
  }

  async #write() {
    for (; !this.#isOver; await pause(20)) {
      const id = ++lastId;
      if ((await send(this.#ingress, 'POST', `/${id}`)) === id) this.#acknowledged.set(id, performance.now());
      else this.#failures++;
    }
  }

  /** Waits until this many notes that were begun from now on are acknowledged. */
  async untilNotes(count, limitMs = 90_000) {
    const [fromId, endMs] = [lastId, performance.now() + limitMs];
    while ([...this.#acknowledged.keys()].filter((id) => id > fromId).length < count) {
      if (performance.now() > endMs) throw new Error(`no notes within ${limitMs / 1_000} s`);
      await pause(100);
    }
  }

  /** `lostSeconds`: from the first note that is missing to the last one. `earlier`: the notes of earlier writers. */
  async end() {
    this.#isOver = true;
    await this.#ended;
    const { broken, ids } = await send(this.#ingress, 'GET', '/check');
    const stored = new Set(ids);
    const lost = [...this.#acknowledged].filter(([id]) => !stored.has(id)).map(([, atMs]) => atMs);
    const times = [...this.#acknowledged.values()];
    return {
      ...{ broken, commits: times.length, missing: lost.length, failures: this.#failures },
      earlier: ids.filter((id) => id <= this.#fromId).length,
      lostSeconds: ((lost.at(-1) ?? 0) - (lost[0] ?? 0)) / 1_000,
      pauseSeconds: times.reduce((most, atMs, i) => Math.max(most, atMs - (times[i - 1] ?? atMs)), 0) / 1_000,
    };
  }
}
