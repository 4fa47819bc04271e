import { useEffect, useState } from 'preact/hooks';

/** A value outside the tree of components. Components that use it render again when it changes. */
export class Shared<T> {
  readonly #listeners = new Set<(value: T) => void>();
  #value: T;

  constructor(value: T) {
    this.#value = value;
  }

  get value(): T {
    return this.#value;
  }

  set(value: T): void {
    this.#value = value;
    for (const listener of this.#listeners) listener(value);
  }

  subscribe(listener: (value: T) => void): () => void {
    this.#listeners.add(listener);
    listener(this.#value);
    return () => void this.#listeners.delete(listener);
  }
}

export function useShared<T>(shared: Shared<T>): T {
  const [value, setValue] = useState(shared.value);
  useEffect(() => shared.subscribe(setValue), [shared]);
  return value;
}

/** The peer has refused the login. Further requests would count as guessed passwords. */
export const isLoggedOut = new Shared(false);

const isVisible = new Shared(!document.hidden);
document.addEventListener('visibilitychange', () => isVisible.set(!document.hidden));

/** Whether the page makes requests. A hidden page makes none. */
export function useIsActive(): boolean {
  const isShown = useShared(isVisible);
  const isRefused = useShared(isLoggedOut);
  return isShown && !isRefused;
}
