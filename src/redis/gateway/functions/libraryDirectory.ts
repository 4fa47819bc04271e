import { failure, type Key, type Result, success } from '../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../store/command/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import type { FunctionInfo } from '../../lua/index.ts';
import { libraryBytesMax, libraryChangeTriesMax, libraryLeaseMs, libraryStoresMax } from '../limits.ts';
import { noRecords } from '../plan.ts';
import { type Libraries, type Library, tooLargeLibraries } from './libraries.ts';

interface DirectoryHost {
  nowMs(): number;
  after(delayMs: number, then: () => void): unknown;
  askRecords(command: Command, then: (reply: Reply) => void): void;
}

export interface FoundFunction {
  readonly library: Library;
  readonly info: FunctionInfo;
}

/** The libraries of one store in one version of their record: 0 if it is missing. */
export interface Catalog {
  readonly version: number;
  readonly libraries: Libraries;
  /** By name in lower case. */
  readonly functions: ReadonlyMap<string, FoundFunction>;
}

/** A catalog with the time at which its read was sent. */
interface Lease {
  readonly catalog: Catalog;
  readonly sinceMs: number;
  isRenewing: boolean;
}

type Outcome<T> = (result: Result<T, string>) => void;

export type Edit = (present: Libraries) => Result<Libraries, string>;

interface Change {
  readonly edit: Edit;
  readonly done: Outcome<unknown>;
}

/** The libraries after some changes, and the result of each of those. */
interface Edited {
  readonly libraries: Libraries;
  readonly results: readonly Result<unknown, string>[];
}

const { codec } = systemRecords.functions;
const contested = 'TRYAGAIN other clients keep changing the libraries';

/**
 * The libraries of all stores, which are records of the system. A peer trusts its copy for a short lease, and a change
 * is answered when all leases from before it have ended. So a call after it gets the new code at any peer (SCRIPT-10).
 */
export class LibraryDirectory {
  readonly #host: DirectoryHost;
  /** By the prefix of the store, the most recently read last. */
  readonly #leases = new Map<Key, Lease>();
  /** For each store that is being changed: the changes that come next. A connection has at most one. */
  readonly #waiting = new Map<Key, Change[]>();

  constructor(host: DirectoryHost) {
    this.#host = host;
  }

  /** Returns the catalog of a store if its lease held at that time. A store in use never waits for the next lease. */
  catalogAt(space: Key, timeMs: number): Catalog | undefined {
    const lease = this.#leases.get(space);
    if (lease === undefined || timeMs >= lease.sinceMs + libraryLeaseMs) return undefined;

    if (!lease.isRenewing && timeMs >= lease.sinceMs + libraryLeaseMs / 2) {
      lease.isRenewing = true;
      this.read(space, () => undefined);
    }

    return lease.catalog;
  }

  read(space: Key, done: Outcome<Catalog>): void {
    const { key } = systemRecords.functions.at(space);
    const sinceMs = this.#host.nowMs();
    const known = this.#leases.get(space)?.catalog;

    const finish = (catalog: Catalog): void => {
      this.#keep(space, { catalog, sinceMs, isRenewing: false });
      done(success(catalog));
    };
    const readWhole = (): void => this.#ask({ kind: 'get', key }, done, (answer) => finish(catalogOf(answer)));

    if (known === undefined) return readWhole();
    this.#ask({ kind: 'versions', keys: [key] }, done, (answer) =>
      answer.kind === 'versions' && answer.versions[0] === known.version ? finish(known) : readWhole(),
    );
  }

  /** Stores what `edit` makes of the libraries. It is called again if they change meanwhile. */
  change(space: Key, edit: Edit, done: Outcome<unknown>): void {
    const waiting = this.#waiting.get(space);
    if (waiting !== undefined) waiting.push({ edit, done });
    else this.#begin(space, [{ edit, done }]);
  }

  /** Changes that arrive meanwhile are written together afterwards. The wait for the leases gives other peers a turn. */
  #begin(space: Key, changes: readonly Change[]): void {
    const waiting: Change[] = [];
    this.#waiting.set(space, waiting);

    this.#write(space, changes, 1, (written) => {
      if (waiting.length > 0) this.#begin(space, waiting);
      else this.#waiting.delete(space);

      for (const [index, { done }] of changes.entries()) done(written.ok ? written.value[index]! : written);
    });
  }

  #write(space: Key, changes: readonly Change[], tries: number, done: Outcome<Edited['results']>): void {
    this.read(space, (read) => {
      if (!read.ok) return done(read);

      const { version } = read.value;
      const { libraries, results } = edited(read.value.libraries, changes);
      if (results.every(({ ok }) => !ok) || (version === 0 && libraries.length === 0)) return done(success(results));

      const put = {
        key: systemRecords.functions.at(space).key,
        value: codec.encode(libraries),
        when: { kind: 'version', version },
        expiry: { kind: 'never' },
        returnPrevious: false,
      } as const;
      this.#ask({ kind: 'put', ...put }, done, (answer) => {
        if (answer.kind === 'ok') this.#host.after(1.1 * libraryLeaseMs, () => done(success(results)));
        else if (tries < libraryChangeTriesMax) this.#write(space, changes, tries + 1, done);
        else done(failure(contested));
      });
    });
  }

  #keep(space: Key, lease: Lease): void {
    if (lease.sinceMs < (this.#leases.get(space)?.sinceMs ?? Number.NEGATIVE_INFINITY)) return;

    this.#leases.delete(space);
    this.#leases.set(space, lease);
    if (this.#leases.size > libraryStoresMax) this.#leases.delete(this.#leases.keys().next().value!);
  }

  #ask(command: Command, done: Outcome<never>, then: (answer: Answer) => void): void {
    this.#host.askRecords(command, (reply) =>
      reply.kind === 'done' && reply.answer.kind !== 'error' ? then(reply.answer) : done(failure(noRecords)),
    );
  }
}

function edited(present: Libraries, changes: readonly Change[]): Edited {
  const sizes = new Map<Library, number>();
  const sizeOf = (library: Library): number => {
    if (!sizes.has(library)) sizes.set(library, codec.encode([library]).length);
    return sizes.get(library)!;
  };

  let libraries = present;
  const results = changes.map(({ edit }) => {
    const next = edit(libraries);
    if (!next.ok) return next;
    if (next.value.reduce((sum, one) => sum + sizeOf(one), 0) > libraryBytesMax) return tooLargeLibraries;

    libraries = next.value;
    return next;
  });

  return { libraries, results };
}

function catalogOf(answer: Answer): Catalog {
  const libraries = answer.kind === 'value' ? codec.decode(answer.value) : [];
  const functions = new Map<string, FoundFunction>();
  for (const library of libraries)
    for (const info of library.functions) functions.set(info.name.toLowerCase(), { library, info });

  return { version: answer.kind === 'value' ? answer.version : 0, libraries, functions };
}
