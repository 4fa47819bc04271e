import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicMs, volumeVariable } from '../copier/index.ts';
import { linkPollMs } from '../links/index.ts';
import type { Machine, Places, ProcessGroup } from '../machine/index.ts';
import type { StorageClaim, StorageRequest, VolumeUser, WorkloadTask } from '../workload/index.ts';
import { installCopier } from './copierProcess.ts';
import { runWaitMsMax } from './limits.ts';
import { makeLink, makeMountPoint, placeIn, seedAt } from './mountPoint.ts';
import { hasLayout } from './parts/folderLayout.ts';
import { prepareParts } from './parts/folderParts.ts';

export const otherKindReason = 'its folder cannot pass between a process and a container. Rename the service';

/** The copy of a folder on this machine, as claims see it. */
export interface ClaimedFolder {
  readonly isVolume?: boolean;
  /** Returns the path of the files if the claim may use them now. Otherwise it returns the reason. */
  admit(claim: FolderClaim): { readonly files: string } | { readonly reason: string };
  /** Whether a request that may write must still wait for the copies. The time is monotonic. */
  mustDelay(arrivedMs: number): boolean;
  /** Called after the last writer has ended. */
  onRelease(): void;
}

export interface FolderClaimHost {
  readonly token: string;
  readonly machine: Machine;
  folder(): ClaimedFolder | undefined;
  onRelease(): void;
}

/** The claim of an instance or a run on a folder. */
export class FolderClaim implements StorageClaim {
  readonly task: WorkloadTask;
  readonly token: string;
  readonly #request: StorageRequest;
  readonly #host: FolderClaimHost;
  #user: { readonly group: ProcessGroup; readonly onEvict: () => void } | undefined;
  #isReleased = false;
  /** The deployed files with which a new folder begins. Missing until the release is installed. */
  seed: { readonly path: string | undefined } | undefined;
  isOpen = false;
  /** The container of an instance. */
  container: VolumeUser | undefined;

  constructor(task: WorkloadTask, request: StorageRequest, host: FolderClaimHost) {
    this.task = task;
    this.token = host.token;
    this.#request = request;
    this.#host = host;
  }

  /** Runs share the folder with its one instance. */
  get isRun(): boolean {
    return this.task.kind === 'command';
  }

  /** Whether it has processes that were not told to stop. */
  get isRunning(): boolean {
    return this.#user?.group.isTerminating === false;
  }

  get hasVolumes(): boolean {
    return this.task.isolation === 'container';
  }

  /** KEEP-1: the task may write only after the folder has admitted it. */
  async open(release: string, onWait?: (reason: string) => void): Promise<Places['kept']> {
    const place = placeIn(release, this.#request.keep);
    this.seed = { path: this.hasVolumes || this.#request.keepList ? undefined : seedAt(place) };

    for (const beganMs = performance.now(); !this.#isReleased; await pause(linkPollMs)) {
      const answer = this.#host.folder()?.admit(this) ?? { reason: 'it waits for its folder' };
      if ('files' in answer) {
        if (!this.#hasParts(answer.files)) return this.#mount(answer.files, place);

        const kept = await this.#mountParts(answer.files, release);
        // It may have been evicted meanwhile.
        if (this.isOpen) return kept;
        continue;
      }

      if (this.isRun && performance.now() - beganMs > runWaitMsMax)
        throw new Error(`it did not get its folder within ${runWaitMsMax / 1_000} s: ${answer.reason}`);
      onWait?.(answer.reason);
    }

    return undefined;
  }

  variablesIn(release: string, kept: Places['kept']): Record<string, string> {
    return {
      SELFMAN_FOLDER: kept?.target ?? join(release, this.#request.keep),
      SELFMAN_NODE: process.execPath,
      SELFMAN_FILES: join(installCopier(this.#host.machine.provided), 'filesMain.js'),
      ...(this.#host.folder()?.isVolume && { [volumeVariable]: '1' }),
    };
  }

  attach(group: ProcessGroup, onEvict: () => void, container?: VolumeUser): void {
    this.container = container;
    this.#user = { group, onEvict };
  }

  /** KEEP-9, VOL-19: a takeover would lose the writes of requests that run too far ahead of the copies. */
  delayWrite(isServing: () => boolean): Promise<void> | undefined {
    const arrivedMs = monotonicMs();
    const mustDelay = (): boolean => this.#host.folder()?.mustDelay(arrivedMs) ?? false;

    return mustDelay() ? waitWhile(() => isServing() && mustDelay()) : undefined;
  }

  /** Suspends its processes, and returns the function that resumes them. */
  suspend(): (() => void) | undefined {
    return this.#user?.group.suspend();
  }

  /** Stops its processes, because the folder is restored or moves. The task may open it again. */
  async evict(graceMs = this.task.stopMs): Promise<void> {
    if (this.#user?.group.hasEnded === false) this.#user.onEvict();
    await this.#user?.group.end(graceMs);

    if (this.isOpen) this.#host.folder()?.onRelease();
    this.isOpen = false;
  }

  release(): void {
    if (this.#isReleased) return;

    this.#isReleased = true;
    this.#host.onRelease();
  }

  #hasParts(files: string): boolean {
    return !this.hasVolumes && (this.#request.keepList !== undefined || hasLayout(files));
  }

  async #mountParts(files: string, release: string): Promise<Places['kept']> {
    const { machine } = this.#host;
    const { name, keep, keepList } = this.#request;
    const parts = await prepareParts({ files, keep, keepList, uid: machine.uidOf(this.task) }, release);

    for (const { source, target } of parts) {
      if (machine.shownIsolation(this.task) === 'jail') makeMountPoint(target);
      else makeLink(target, files, name, source);
    }

    return { source: files, target: files, parts };
  }

  #mount(files: string, place: string): Places['kept'] {
    if (this.hasVolumes) return { source: files, target: files };

    if (this.#host.machine.shownIsolation(this.task) !== 'jail') {
      makeLink(place, files, this.#request.name);
      return undefined;
    }

    makeMountPoint(place);
    return { source: files, target: place };
  }
}

async function waitWhile(holds: () => boolean): Promise<void> {
  while (holds()) await pause(linkPollMs);
}
