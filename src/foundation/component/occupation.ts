/**
 * Work of a component that continues outside its handlers. Until it ends the component handles no other events; they
 * wait, up to a limit. The work is over when it ended or failed, or when the component was restarted, replaced or
 * killed. Later results are dropped.
 */
export interface Occupation {
  readonly isOver: boolean;
  /**
   * Ends the work and runs `then` as an event of the component, before all waiting events. If the component is stopped,
   * this happens when it is active again.
   */
  end(then: () => void): void;
  /** Ends the work with a fault of the component, at the event that started the work. */
  fail(error: unknown): void;
  /** Calls `hook` if the component is restarted or killed before the work ends. Its result is no longer needed then. */
  onDismissed(hook: () => void): void;
}

/** The time limit of work that blocks a component. */
export interface OccupyOptions {
  /** Maximum duration in milliseconds. Exceeding it is a fault. */
  readonly withinMs?: number;
}
