export const zones: readonly string[] = ['north', 'south', 'orchard'];

/** A model of the soil and the water tank, for the simulated devices and for the trial. All levels are percent. */
export class Field {
  readonly #moisture = new Map(zones.map((zone, i) => [zone, 28 + 4 * i]));
  #tank = 70;

  /** The soil dries, open valves water it from the tank, and a spring refills the tank more slowly than that. */
  advance(minutes: number, isOpen: (zone: string) => boolean): void {
    for (const [zone, moisture] of this.#moisture) {
      const water = isOpen(zone) && this.#tank > 0 ? minutes : 0;
      this.#tank -= 0.6 * water;
      this.#moisture.set(zone, Math.min(100, moisture * 0.99 ** minutes + 2 * water));
    }
    this.#tank = Math.min(100, Math.max(0, this.#tank + 0.25 * minutes));
  }

  /** A reading of a zone's sensor or of `tank`, with noise. `random` is in [0, 1). */
  read(sensor: string, random: number): number {
    return Math.round((this.#moisture.get(sensor) ?? this.#tank) + 8 * (random - 0.5));
  }
}
