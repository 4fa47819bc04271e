/** How a component exports its state and imports that of an earlier instance, at a replacement or a restart. */
export interface State<S> {
  /** Returns the state as a separate value that the component does not change afterwards. */
  dump(): S;
  load(state: S): void;
}

/** Returned by `setup` if the component's state can be transferred. This helper lets the types be inferred. */
export function state<S>(carried: { readonly dump: () => S; readonly load: (state: NoInfer<S>) => void }): State<S> {
  return carried;
}
