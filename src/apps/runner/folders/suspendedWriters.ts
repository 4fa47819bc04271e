import { suspendMsMax } from '../copier/index.ts';
import type { FolderClaim } from './folderClaim.ts';

/** Suspends the writers of a folder while any of its senders asks for that, and never for more than `suspendMsMax`. */
export class SuspendedWriters {
  readonly #claims: () => readonly FolderClaim[];
  readonly #senders = new Set<object>();
  #resume: (() => void) | undefined;

  constructor(claims: () => readonly FolderClaim[]) {
    this.#claims = claims;
  }

  request(sender: object, mustSuspend: boolean): void {
    if (mustSuspend) this.#senders.add(sender);
    else this.#senders.delete(sender);

    if (this.#senders.size === 0) this.#resume?.();
    else if (this.#resume === undefined) this.#suspend();
  }

  #suspend(): void {
    const resumes = this.#claims().map((claim) => claim.suspend());
    const timeout = setTimeout(() => this.#resume?.(), suspendMsMax);

    this.#resume = () => {
      clearTimeout(timeout);
      for (const resume of resumes) resume?.();

      this.#senders.clear();
      this.#resume = undefined;
    };
  }
}
