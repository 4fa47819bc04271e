import { randomBytes } from 'node:crypto';
import type { DataContext } from '../data/index.ts';
import { type Storage, type StorageRequest, serviceOf, type WorkloadTask } from '../workload/index.ts';
import { type ClaimedFolder, FolderClaim } from './folderClaim.ts';

interface Queue {
  /** Random, so that the record never opens the folder for later claims by mistake. */
  readonly token: string;
  readonly claims: Set<FolderClaim>;
}

/** The claims of this machine. Those on one folder share a token until the last one is released. */
export class FolderClaims implements Storage {
  readonly #context: DataContext;
  readonly #folderOf: (name: string) => ClaimedFolder | undefined;
  readonly #queues = new Map<string, Queue>();

  constructor(context: DataContext, folderOf: (name: string) => ClaimedFolder | undefined) {
    this.#context = context;
    this.#folderOf = folderOf;
  }

  get tokens(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#queues].map(([name, { token }]) => [name, token]));
  }

  /** Returns the claims on a folder, the oldest first. */
  of(name: string): readonly FolderClaim[] {
    return [...(this.#queues.get(name)?.claims ?? [])];
  }

  /** KEEP-1: an instance starts only after the one before. */
  isNext(name: string, claim: FolderClaim): boolean {
    return claim.isRun || claim === this.of(name).find(({ task }) => serviceOf(task) === serviceOf(claim.task));
  }

  /** Stops all users of a folder. Without `graceMs` each has its own time for that. */
  async evictAll(name: string, graceMs?: number): Promise<void> {
    await Promise.all(this.of(name).map((claim) => claim.evict(graceMs)));
  }

  /** On a peer that stops, runs must not keep the folder from following its instance. */
  async evictLastRuns(name: string): Promise<void> {
    if (this.of(name).every(({ isRun }) => isRun)) await this.evictAll(name);
  }

  claim(task: WorkloadTask, request: StorageRequest): FolderClaim {
    const { name } = request;
    const queue = this.#queues.get(name) ?? { token: randomBytes(8).toString('hex'), claims: new Set() };
    const claim: FolderClaim = new FolderClaim(task, request, {
      token: queue.token,
      machine: this.#context.machine,
      folder: () => this.#folderOf(name),
      onRelease: () => this.#remove(name, queue, claim),
    });

    queue.claims.add(claim);
    this.#queues.set(name, queue);
    this.#context.changed();

    return claim;
  }

  #remove(name: string, { claims }: Queue, claim: FolderClaim): void {
    claims.delete(claim);
    if (claims.size === 0) this.#queues.delete(name);

    const wasLastWriter = claim.isOpen && ![...claims].some(({ isOpen }) => isOpen);
    if (wasLastWriter) this.#folderOf(name)?.onRelease();
    this.#context.changed();
  }
}
