/** The instances that really run on all peers, regardless of the records. Checks compare the two. */
export class Stage {
  /** Violations of the promises about runs. */
  readonly violations: string[] = [];
  readonly #runs = new Map<string, string>();
  readonly #instances = new Map<string, number>();

  /** A run begins on a peer. None may begin twice (HOST-2). */
  begin(app: string, run: string, peer: string): void {
    const name = `${app} ${run}`;
    const before = this.#runs.get(name);
    if (before !== undefined) this.violations.push(`HOST-2: run ${name} began on ${before}, and again on ${peer}`);
    this.#runs.set(name, peer);
  }

  /** A later application of this name numbers its releases anew. */
  remove(app: string): void {
    for (const name of this.#runs.keys()) if (name.startsWith(`${app} `)) this.#runs.delete(name);
  }

  get runs(): readonly string[] {
    return [...this.#runs.keys()];
  }

  /** Instances of a service that answer. */
  change(app: string, service: string, by: number): void {
    const name = `${app} ${service}`;
    this.#instances.set(name, (this.#instances.get(name) ?? 0) + by);
  }

  ready(app: string, service: string): number {
    return this.#instances.get(`${app} ${service}`) ?? 0;
  }
}
