/** Progress and problems of a peer, from its start to its end. */
export class StartupStatus {
  /** The latest problems, for `status`. */
  current: readonly string[] = [];
  /** The peer and all its peer threads have started. */
  isComplete = false;
  readonly ended: Promise<EndReason>;
  readonly joined: Promise<void>;
  readonly ready: Promise<void>;
  end: (endReason: EndReason) => void = () => {};
  becomeJoined: () => void = () => {};
  becomeReady: () => void = () => {};
  refuse: (reason: string) => void = () => {};
  readonly #progress: (text: string) => void;
  readonly #warn: (text: string) => void;
  #hasBegun = false;
  #found: string | undefined;

  constructor(progress: (text: string) => void, warn: (text: string) => void) {
    this.#progress = progress;
    this.#warn = warn;
    this.ended = new Promise((resolve) => {
      this.end = resolve;
    });

    this.joined = new Promise((resolve) => {
      this.becomeJoined = resolve;
    });

    this.ready = new Promise((resolve, reject) => {
      this.becomeReady = () => {
        this.#hasBegun = true;
        this.current = [];
        resolve();
      };
      this.refuse = (reason) => reject(new StartError(`${sentence(reason)}`));
    });
  }

  /** Whether the start is over, because the peer serves clients. */
  get isOver(): boolean {
    return this.#hasBegun;
  }

  /** Reports a step that is not a problem. */
  progress(text: string): void {
    this.#progress(text);
  }

  /** Reports the result of a periodic check. Repeated results are ignored; undefined means that there is no problem. */
  report(text: string | undefined): void {
    if (text !== undefined && text !== this.#found) this.tell(text, false);
    this.#found = text;
  }

  tell(reason: string, isFinal: boolean): void {
    // A problem of the start may be reported after the peer is ready. It must not stay in the status then.
    if (isFinal || !this.#hasBegun) this.current = [sentence(reason)];
    if (!isFinal) return this.#warn(sentence(reason));
    // A final problem may also come after the peer is ready: a peer that had left before it died may serve until the
    // others notify it.
    this.refuse(reason);
    this.end({ kind: 'failed', reason: sentence(reason) });
  }
}

/** Makes a text a sentence, with a capital letter and a full stop. */
export function sentence(text: string): string {
  const whole = text.charAt(0).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(whole) ? whole : `${whole}.`;
}

/** A peer could not start. The message is a sentence that says what happened and what to do. */
export class StartError extends Error {
  override readonly name = 'StartError';
  /** Whether the options are invalid, so that the same start fails again. */
  readonly isMisuse: boolean;

  constructor(message: string, isMisuse = false) {
    super(message);
    this.isMisuse = isMisuse;
  }
}

/** Why a peer ended without `stop`. */
export type EndReason = { readonly kind: 'left' } | { readonly kind: 'failed'; readonly reason: string };
