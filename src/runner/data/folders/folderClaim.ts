import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Machine } from '../../instance/machine.ts';
import type { ProcessGroup } from '../../instance/processGroup.ts';
import type { Places } from '../../isolation/jail.ts';
import { linkPollMs } from '../../limits.ts';
import type { Task } from '../../messages.ts';
import { installCopier } from './copierProcess.ts';
import type { VolumeUser } from './engines/dumps.ts';
import { runWaitMsMax } from './limits.ts';
import { makeLink, makeMountPoint, placeIn, seedAt } from './mountPoint.ts';
import { hasLayout } from './parts/folderLayout.ts';
import { prepareParts } from './parts/folderParts.ts';

/** The copy of a folder on this machine, as claims see it. */
export interface ClaimedFolder {
  /** Returns the path of the files if the claim may use them now. Otherwise it returns the reason. */
  admit(claim: FolderClaim): { readonly files: string } | { readonly reason: string };
  mustDelay(arrivedMs: number): boolean;
  /** Called after the last writer has ended. */
  onRelease(): void;
}

export interface FolderClaimHost {
  readonly name: string;
  readonly token: string;
  readonly machine: Machine;
  folder(): ClaimedFolder | undefined;
  onRelease(): void;
}

/** The claim of an instance or a run on a folder. */
export class FolderClaim {
  readonly task: Task;
  readonly token: string;
  readonly #keep: string;
  readonly #host: FolderClaimHost;
  #user: { readonly group: ProcessGroup; readonly onEvict: () => void } | undefined;
  #isReleased = false;
  /** The deployed files with which a new folder begins. Missing until the release is installed. */
  seed: { readonly path: string | undefined } | undefined;
  isOpen = false;
  /** The container of an instance. */
  container: VolumeUser | undefined;

  constructor(task: Task, keep: string, host: FolderClaimHost) {
    this.task = task;
    this.token = host.token;
    this.#keep = keep;
    this.#host = host;
  }

  /** Runs share the folder with its one instance. */
  get isRun(): boolean {
    return this.task.kind === 'run';
  }

  get hasVolumes(): boolean {
    return this.task.isolation === 'container';
  }

  /** Resolves when the task may write (KEEP-1), or after `release`. Returns what its jail must mount. */
  async open(release: string, onWait?: (reason: string) => void): Promise<Places['kept']> {
    const place = placeIn(release, this.#keep);
    this.seed = { path: this.hasVolumes || this.task.keepList ? undefined : seedAt(place) };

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

  /** Returns the variables with which a run serves `selfman files`. */
  variablesIn(release: string, kept: Places['kept']): Record<string, string> {
    return {
      SELFMAN_FOLDER: kept?.target ?? join(release, this.#keep),
      SELFMAN_NODE: process.execPath,
      SELFMAN_FILES: join(installCopier(this.#host.machine.provided), 'filesMain.js'),
    };
  }

  /** Registers the processes that use the folder. They must start in the turn in which `open` resolves. */
  attach(group: ProcessGroup, onEvict: () => void, container?: VolumeUser): void {
    this.container = container;
    this.#user = { group, onEvict };
  }

  /** Whether a request that may write must still wait for the copies (KEEP-9). The time is monotonic. */
  mustDelay(arrivedMs: number): boolean {
    return this.#host.folder()?.mustDelay(arrivedMs) ?? false;
  }

  /** Suspends its processes, and returns the function that resumes them. */
  suspend(): (() => void) | undefined {
    return this.#user?.group.suspend();
  }

  /** Stops its processes, because the folder is restored or moves. The task may open it again. */
  async evict(): Promise<void> {
    if (this.#user?.group.hasEnded === false) this.#user.onEvict();
    await this.#user?.group.end(this.task.stopMs);

    if (this.isOpen) this.#host.folder()?.onRelease();
    this.isOpen = false;
  }

  /** Called after all processes of the task have ended. */
  release(): void {
    if (this.#isReleased) return;

    this.#isReleased = true;
    this.#host.onRelease();
  }

  #hasParts(files: string): boolean {
    return !this.hasVolumes && (this.task.keepList !== undefined || hasLayout(files));
  }

  async #mountParts(files: string, release: string): Promise<Places['kept']> {
    const { machine, name } = this.#host;
    const { keep, keepList } = this.task;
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
      makeLink(place, files, this.#host.name);
      return undefined;
    }

    makeMountPoint(place);
    return { source: files, target: place };
  }
}
