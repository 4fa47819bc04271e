const deadlock = 1213;

/** A connection to one member of a MariaDB Galera Cluster, which takes one statement at a time. */
export class GaleraClient {
  /** Maximum number of connections for all callers of a generator. */
  static linesMax = 64;
  #connection;

  constructor(address) {
    this.ready = this.#connect(address);
  }

  async #connect(address) {
    // Loaded only here, so that generators for other stores do not start later.
    const { createConnection } = await import('mysql2');
    const [host, port] = address.split(':');
    this.#connection = createConnection({ host, port: Number(port), user: 'root', database: 'bench' });
    await new Promise((resolve, reject) => {
      this.#connection.on('error', reject);
      this.#connection.connect((error) => (error ? reject(error) : resolve()));
    });
  }

  put(key, value) {
    return this.#run(`${insert} (?, ?) ${orUpdate} value(v)`, [key, stamped(value)]);
  }

  get(key) {
    return this.#run('select v from kv where k = ?', [key]);
  }

  increment(key) {
    return this.#run(`${insert} (?, 1) ${orUpdate} kv.v + 1`, [key]);
  }

  /** Writes two rows at once: a statement is a transaction. */
  pair(one, other, value) {
    return this.#run(`${insert} (?, ?), (?, ?) ${orUpdate} value(v)`, [one, stamped(value), other, stamped(value)]);
  }

  close() {
    this.#connection?.destroy();
  }

  /** A transaction that loses a conflict gets an error, and is retried. */
  async #run(statement, values) {
    for (;;) {
      const error = await new Promise((resolve) => this.#connection.execute(statement, values, resolve));
      if (error?.errno !== deadlock) return error === null;
    }
  }
}

/** The same value again would be no change: MariaDB would write nothing. */
function stamped(value) {
  const other = Buffer.from(value);
  other.writeDoubleBE(Math.random());
  return other;
}

const insert = 'insert into kv values';
const orUpdate = 'on duplicate key update v =';
