/** A receiver of events: a reference to a component, or any other object with this method. */
export interface Recipient<E> {
  readonly tell: (event: E) => void;
}

/**
 * A reference to one handler of one component. Use it to answer a single component, where a port would reach all
 * connected ones. Events to a component that has since been killed or restarted are dropped.
 */
export interface Ref<E> extends Recipient<E> {
  /**
   * Sends an event that is handled only if `isWanted` still returns true at that time. Use it for events that can be
   * cancelled.
   */
  readonly tellIf: (event: E, isWanted: () => boolean) => void;
}
