import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { type Bridge, json, Store, textKey } from '../index.ts';
import { type LinkFailure, RemoteCalls } from '../remote/index.ts';
import { type Phase, phaseOf } from './phase.ts';
import { socketHost } from './socketHost.ts';
import { parseStoreUrl } from './storeUrl.ts';

/** How long `connect` retries addresses that do not answer. */
const connectMsMax = 5_000;
/** How long `close` waits for writes in flight, and how often it checks. */
const closeMsMax = 2_000;
const closePollMs = 5;

/** Options of `connect`. */
export interface ConnectOptions {
  /** For `rediss://`: the text that `selfman ca` prints. Default: the certificates that Node trusts. */
  readonly ca?: string | Uint8Array | undefined;
}

/** A connection to a system. It keeps the program running only while a call or a watch is in progress. */
export interface Client {
  /** The store with strings as keys and JSON as values. `store.as(keys, values)` gives other types. */
  readonly store: Store<string, unknown>;
  /** Tells which operations work now. */
  readonly phase: Phase;
  /** `host:port` of the peer in use, or of the one that is dialled next. */
  readonly address: string;
  /** Waits up to two seconds for writes in flight, and disconnects. Watches end, and later calls are refused. */
  readonly close: () => Promise<void>;
}

/** `connect` failed. The message says what happened at each address, and what to do. */
export class ConnectError extends Error {
  override readonly name = 'ConnectError';
  /** Only `unreachable` may pass by itself. `denied`: the login. `incompatible`: the server or its certificate. */
  readonly kind: 'invalid' | 'unreachable' | 'denied' | 'incompatible';

  constructor(kind: ConnectError['kind'], reason: string) {
    super(`Cannot connect: ${reason}.`);
    this.kind = kind;
  }
}

/**
 * Connects to the Redis port of a peer, without becoming one. `url` is `redis://[user:password@]host:port`, or
 * `rediss://` for TLS. More addresses may follow after commas: they are dialled in turn when a peer fails. Rejects with
 * a `ConnectError`.
 */
export async function connect(url: string | undefined, { ca }: ConnectOptions = {}): Promise<Client> {
  const parsed = parseStoreUrl(url);
  if (!parsed.ok) throw new ConnectError('invalid', parsed.error);

  const { isTls, login, addresses } = parsed.value;
  const problem = ca === undefined ? undefined : problemOfCa(ca, isTls);
  if (problem !== undefined) throw new ConnectError('invalid', problem);

  const calls = new RemoteCalls(addresses, login, socketHost(isTls, ca));
  const failure = await new Promise<LinkFailure | undefined>((resolve) => calls.open(connectMsMax, resolve));
  if (failure !== undefined) throw new ConnectError(failure.kind, failure.reason);

  const pauses = new Set<() => void>();
  return {
    store: new Store(bridgeOver(calls, pauses), textKey, json()),
    phase: phaseOf(calls),
    get address() {
      return calls.address;
    },
    close: async () => {
      const endMs = performance.now() + closeMsMax;
      // A transaction that has just ended releases its reservations in this turn.
      await nextTurn();
      while (calls.openWrites > 0 && performance.now() < endMs) await delay(closePollMs);
      calls.close();
      for (const end of pauses) end();
    },
  };
}

function problemOfCa(ca: unknown, isTls: boolean): string | undefined {
  if (!isTls) return 'the option ca needs an address with rediss://';
  const text = typeof ca === 'string' || ca instanceof Uint8Array ? Buffer.from(ca).toString() : '';
  return text.includes('-----BEGIN CERTIFICATE-----')
    ? undefined
    : 'the option ca has no certificate. Pass the contents of the file, not its name';
}

/** `pauses` gets a function for each pause in progress that ends it early. */
function bridgeOver(calls: RemoteCalls, pauses: Set<() => void>): Bridge {
  return {
    get isOver() {
      return calls.isClosed;
    },
    call: (command, timeoutMs, options = {}) => new Promise((done) => calls.call(command, timeoutMs, options, done)),
    sleep: (ms, isInBackground) =>
      new Promise((done) => {
        if (calls.isClosed) return done();

        const end = (): void => {
          clearTimeout(timer);
          pauses.delete(end);
          done();
        };

        const timer = setTimeout(end, ms);
        if (isInBackground) timer.unref();
        pauses.add(end);
      }),
    fraction: Math.random,
    listen: (name, onMessage) => calls.listen(name, onMessage),
    systemId: async () => calls.tokenSystemId,
  };
}
