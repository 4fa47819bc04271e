/** A decision of a loop, as `/decisions` shows it. */
export interface DecisionReport {
  readonly number: number;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly loop: string;
  /** `configure`, `heal`, `tune` or `protect`. */
  readonly axis: string;
  /** The peer that decided; for the loop of an application, its instance. */
  readonly by: string;
  /** The action; `kind` says which other fields there are. */
  readonly action: { readonly kind: string };
  /** The figures that showed the need, those that were expected, and those some time later. */
  readonly evidence: Readonly<Record<string, number>>;
  readonly expected: Readonly<Record<string, number>>;
  readonly after?: Readonly<Record<string, number>>;
  readonly state: 'advice' | 'begun' | 'failed' | 'done' | 'helped' | 'noEffect' | 'hurt' | 'unknown';
  readonly failure?: string;
  readonly tookMs?: number;
  /** The decision as sentences. */
  readonly text: string;
}

/** The load of a peer in one minute, as `/loads` shows it. */
export interface LoadReport {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly peer: string;
  /** The used share of a core and of the disk, from 0 on. */
  readonly core: number;
  readonly disk: number;
  /** Cells with a copy on it, and those that it leads. */
  readonly copies: number;
  readonly leads: number;
}

/** The loops of a peer, as `/loops` shows them. */
export interface LoopsReport {
  /** The loops that an operator holds on all peers. */
  readonly held: readonly string[];
  readonly loops: readonly {
    readonly name: string;
    /** `configure`, `heal`, `tune` or `protect`. */
    readonly axis: string;
    readonly goal: string;
    /**
     * Why it may not act now; empty if it may. `held` by an operator, `off` or `advises` in the policy, `inherited`: an
     * earlier version began the system, `demoted`: it moved leaders back and forth.
     */
    readonly restraint: '' | 'held' | 'off' | 'advises' | 'inherited' | 'demoted';
    readonly looks: number;
    readonly actions: number;
  }[];
}

/** A loop of an application, as `/app-loops` shows it. */
export interface AppLoopReport {
  /** `APP/LOOP`, or `APP/TYPE` for the placement of callable components. */
  readonly name: string;
  /** The name of its definition, or `placement`. */
  readonly type: string;
  /** The instance that runs it; empty if none does. For a placement, a text such as `web-1 and 2 more`. */
  readonly holder: string;
  /** Grows with each takeover. */
  readonly token: number;
  readonly output: string | number;
  /** Why the output cannot change now; empty if it can. */
  readonly restraint: '' | 'held' | 'failing' | 'advises' | 'cooldown';
  /** How long `advises` or `cooldown` still lasts. */
  readonly leftMs: number;
  /** Why its last pass failed; empty if it did not. */
  readonly problem: string;
  readonly decisions: number;
}
