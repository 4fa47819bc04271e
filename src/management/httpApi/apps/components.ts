/** The response to `GET /components?path=...`: the nodes that match a path through the components of a peer. */
export interface NodesReport {
  /** Number of matching nodes. `nodes` contains the first of them. */
  readonly found: number;
  readonly nodes: readonly NodeReport[];
}

/** A node in the graph of components, as plain data. Fields that its kind does not have are omitted. */
export interface NodeReport {
  readonly kind: 'system' | 'component' | 'port' | 'channel' | 'attribute';
  readonly path: string;
  /** For a component, its definition and version; for a port or an attribute, its type. */
  readonly type?: string;
  readonly state?: string;
  /** Number of events that wait for a component or in a channel. */
  readonly waiting?: number;
  /** The value of an attribute. */
  readonly value?: unknown;
  readonly attributes?: Readonly<Record<string, unknown>>;
}

/** The response to `/apps/NAME/components`: the matching nodes of all instances. For a POST, the attributes that were set. */
export interface AppNodesReport extends NodesReport {
  readonly nodes: readonly (NodeReport & { readonly instance: string })[];
  /** The instances that did not answer in time. */
  readonly silent: readonly string[];
  /** Why components refused the path or the value. */
  readonly errors: readonly string[];
}
