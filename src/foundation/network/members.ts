/** Another peer of the system, which has not left it. */
export interface Member {
  readonly name: string;
  /** Differs after each start. */
  readonly generation: number;
  /** Its peer port. */
  readonly address: string;
  /** It runs, and its version has channels. */
  readonly isDialled: boolean;
}

/** The system as one peer knows it. */
export interface Members {
  /** Undefined until this peer has joined. */
  readonly systemId: string | undefined;
  readonly self: string;
  readonly others: ReadonlyMap<string, Member>;
}
