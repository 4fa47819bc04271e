/** Limits for the commands that go to the store, and for how long the others may wait. */
export interface AdmissionPolicy {
  /** Number of commands that may be in flight at once: initial, minimum and maximum. */
  readonly callsInitial: number;
  readonly callsMin: number;
  readonly callsMax: number;
  /**
   * If the mean response time of a window is above the target, the store is overloaded. A window lasts `windowMs`, or
   * as long as the last mean if that is longer. If responses are slow although no command had to wait, the target
   * rises, up to `targetMsMax`.
   */
  readonly targetMs: number;
  readonly targetMsMax: number;
  readonly windowMs: number;
  /**
   * If commands have been waiting for this long without a single moment of free capacity, the queue is standing: it is
   * more than a burst.
   */
  readonly standingMs: number;
  /** How long a command may wait in a burst, and how long in a standing queue. */
  readonly burstWaitMs: number;
  readonly standingWaitMs: number;
  /**
   * A standing queue is limited to the commands that the store executes in this time. A longer one would only make
   * every command wait longer.
   */
  readonly queueMs: number;
  /** If only this many clients wait, they send bulk loads. Those are slowed down, and refused only if they stall. */
  readonly bulkClientsMax: number;
}

/**
 * Decides how many commands a gateway may have with the store, and when a waiting command is refused.
 *
 * The limit follows the response time. If responses take too long, the limit goes down in proportion, because the
 * number of commands in progress is the rate times the response time (Little's law). If the limit was reached and
 * responses are fast, it goes up by a half, and near the target by a tenth.
 *
 * The queue decides how long a command may wait. A queue that empties now and then is a burst, and waiting is worth it.
 * In a standing queue every command that waits long makes all others wait as long (Nichols and Jacobson: Controlling
 * Queue Delay, 2012; for servers Maurer: Fail at Scale, 2015). So a standing queue is kept as short as the store can
 * execute soon, computed from the rate of its responses.
 */
export class Admission {
  readonly #policy: AdmissionPolicy;
  #targetMs: number;
  #limit: number;
  #underWay = 0;
  #windowFromMs: number;
  #answered = 0;
  #tookMs = 0;
  #wasFull = false;
  /** Mean response time in the last window. */
  #meanMs = 0;
  /**
   * Responses per millisecond while the store was doing well recently. A disk that stalls for a moment catches up
   * afterwards.
   */
  #perMs = 0;
  /** When a command last had to wait. */
  #hardMs = Number.NEGATIVE_INFINITY;
  /** When there was last free capacity and no command waiting. While a queue is standing, this is when it began. */
  #easyMs: number;

  constructor(policy: AdmissionPolicy, nowMs: number) {
    this.#policy = policy;
    this.#targetMs = policy.targetMs;
    this.#limit = policy.callsInitial;
    this.#windowFromMs = nowMs;
    this.#easyMs = nowMs;
  }

  /** The current limit for commands in flight. */
  get limit(): number {
    return this.#limit;
  }

  get hasRoom(): boolean {
    return this.#underWay < this.#limit;
  }

  enter(): void {
    this.#underWay++;
    if (!this.hasRoom) this.#wasFull = true;
  }

  /** A command was answered after `tookMs`. `waiting`: number of clients in the queue. */
  leave(nowMs: number, tookMs: number, waiting: number): void {
    this.#underWay--;
    this.#answered++;
    this.#tookMs += tookMs;
    if (waiting > 0) this.#hardMs = nowMs;
    else this.#ease(nowMs);

    // The effect of the last decision shows only in responses to commands that were sent after it.
    const { windowMs, targetMsMax } = this.#policy;
    if (nowMs - this.#windowFromMs >= Math.max(windowMs, Math.min(this.#meanMs, 2 * targetMsMax)))
      this.#adjustLimits(nowMs);
  }

  /** Whether that number of waiting clients is too small to count as an overload. */
  areFew(clients: number): boolean {
    return clients <= this.#policy.bulkClientsMax;
  }

  /** How long a command may wait for admission, while that many clients wait. */
  waitMs(nowMs: number, clients: number): number {
    return this.#isStanding(nowMs) && !this.areFew(clients) ? this.#policy.standingWaitMs : this.#policy.burstWaitMs;
  }

  /**
   * How many waiting commands each of `clients` clients may have. In a standing queue they share what can be admitted
   * soon.
   */
  share(nowMs: number, clients: number): number {
    if (!this.#isStanding(nowMs) || this.areFew(clients)) return Number.POSITIVE_INFINITY;
    return Math.max(1, (this.#perMs * this.#policy.queueMs) / Math.max(1, clients));
  }

  /** Called when the first command has to wait. Until now there was free capacity. */
  begins(nowMs: number): void {
    this.#ease(nowMs);
    this.#hardMs = nowMs;
  }

  #isStanding(nowMs: number): boolean {
    return nowMs - this.#easyMs > this.#policy.standingMs;
  }

  /** A standing queue is kept so short that it is sometimes empty. That alone does not end it. */
  #ease(nowMs: number): void {
    if (!this.#isStanding(nowMs) || nowMs - this.#hardMs > this.#policy.standingMs) this.#easyMs = nowMs;
  }

  #adjustLimits(nowMs: number): void {
    const { callsMin, callsMax, targetMsMax } = this.#policy;
    this.#meanMs = this.#tookMs / this.#answered;
    this.#perMs = Math.max(this.#answered / (nowMs - this.#windowFromMs), 0.9 * this.#perMs);
    if (!this.#wasFull) this.#learn();

    const share = (this.#wasFull ? this.#targetMs : targetMsMax) / Math.max(this.#meanMs, 1);
    if (share < 1) this.#limit = Math.max(callsMin, Math.floor(this.#limit * Math.max(share, 0.5)));
    else if (this.#wasFull) this.#limit = Math.min(callsMax, Math.ceil(this.#limit * (share > 2 ? 1.5 : 1.1)));
    this.#windowFromMs = nowMs;
    this.#answered = 0;
    this.#tookMs = 0;
    this.#wasFull = !this.hasRoom;
  }

  /**
   * If no command had to wait, the response time is that of the network and the disks: fewer commands in progress would
   * not make it shorter. The target follows it slowly upwards, because an overload begins like that too.
   */
  #learn(): void {
    const { targetMs, targetMsMax } = this.#policy;
    this.#targetMs = Math.max(targetMs, Math.min(targetMsMax, 2 * this.#meanMs, 1.1 * this.#targetMs));
  }
}
