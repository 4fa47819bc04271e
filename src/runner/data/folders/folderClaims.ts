import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { dataNameOf } from '../../../hosting/index.ts';
import type { Owner } from '../../instance/machine.ts';
import type { Places } from '../../isolation/jail.ts';
import { linkPollMs } from '../../limits.ts';
import type { Task } from '../../messages.ts';
import type { DataContext } from '../dataContext.ts';
import { makeLink, makeMountPoint, placeIn, seedAt } from './mountPoint.ts';

/** The claim of an instance on its folder. */
export interface FolderClaim {
  /** Resolves when the instance may write (KEEP-1), or after `release`. Returns what its jail must mount. */
  open(release: string, onWait: (reason: string) => void): Promise<Places['kept']>;
  /** Called after all processes of the instance have ended. */
  release(): void;
}

/** A claim, as the folder sees it. */
export interface Claim {
  /** Random, so that the record never opens the folder for a later claim by mistake. */
  readonly token: string;
  readonly owner: Owner;
  /** The deployed files with which a new folder begins. Missing until the release is installed. */
  seed?: { readonly path: string | undefined };
  isOpen: boolean;
}

/** The copy of a folder on this machine, as claims see it. */
interface ClaimedFolder {
  /** Returns the path of the files if the claim may use them now. Otherwise it returns the reason. */
  admit(claim: Claim): { readonly files: string } | { readonly reason: string };
  onRelease(): void;
}

/** The claims of this machine's instances. Of those on one folder only the oldest counts. */
export class FolderClaims {
  readonly #context: DataContext;
  readonly #folderOf: (name: string) => ClaimedFolder | undefined;
  readonly #queues = new Map<string, readonly Claim[]>();

  constructor(context: DataContext, folderOf: (name: string) => ClaimedFolder | undefined) {
    this.#context = context;
    this.#folderOf = folderOf;
  }

  get tokens(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#queues].map(([name, [first]]) => [name, first!.token]));
  }

  of(name: string): Claim | undefined {
    return this.#queues.get(name)?.[0];
  }

  add(task: Task, keep: string): FolderClaim {
    const name = dataNameOf(task.app, task.service);
    const claim: Claim = { token: randomBytes(8).toString('hex'), owner: task, isOpen: false };
    this.#queues.set(name, [...(this.#queues.get(name) ?? []), claim]);
    this.#context.changed();

    return {
      open: (release, onWait) => this.#open(name, claim, placeIn(release, keep), onWait),
      release: () => {
        const others = this.#queues.get(name)!.filter((one) => one !== claim);
        if (others.length === 0) this.#queues.delete(name);
        else this.#queues.set(name, others);
        if (claim.isOpen) this.#folderOf(name)?.onRelease();
        this.#context.changed();
      },
    };
  }

  async #open(name: string, claim: Claim, place: string, onWait: (reason: string) => void): Promise<Places['kept']> {
    claim.seed = { path: seedAt(place) };
    for (; this.#queues.get(name)?.includes(claim); await pause(linkPollMs)) {
      const answer = this.#folderOf(name)?.admit(claim) ?? { reason: 'it waits for its folder' };
      if ('reason' in answer) {
        onWait(answer.reason);
        continue;
      }

      if (this.#context.machine.shownIsolation(claim.owner) !== 'jail') {
        makeLink(place, answer.files, name);
        return undefined;
      }

      makeMountPoint(place);
      return { source: answer.files, target: place };
    }
    return undefined;
  }
}
