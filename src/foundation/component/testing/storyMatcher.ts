import { assert } from '../../base/index.ts';
import { waysMax } from './limits.ts';
import { type Act, type Expectation, type Part, roundOf, type Seen, type Sequence, without } from './storyParts.ts';

/** A position in a story: the next part, and the position after it. */
interface Place {
  readonly part: Part;
  readonly rest: Place | End;
}

interface End {
  readonly part: undefined;
}

const end: End = { part: undefined };

/** A possible continuation: an expected event, an action, or the end. */
export type Branch =
  { readonly part: Expectation; readonly rest: Place | End } | { readonly part: Act; readonly rest: Place | End } | End;

/**
 * Matches events against a story. It keeps all positions that are possible after the events so far, like a regular
 * expression matcher.
 */
export class StoryMatcher {
  readonly #story: Sequence;
  readonly #places = new Map<Part, Map<Place | End, Place>>();
  #branches: ReadonlySet<Branch>;

  constructor(story: Sequence) {
    this.#story = story;
    this.#branches = this.#waysFrom([this.#place(story, end)]);
  }

  get branches(): ReadonlySet<Branch> {
    return this.#branches;
  }

  get expectations(): readonly Expectation[] {
    return [...this.#branches].map(({ part }) => part).filter((part) => part?.kind === 'expect');
  }

  get acts(): readonly Act[] {
    return [...this.#branches].map(({ part }) => part).filter((part) => part?.kind === 'act');
  }

  /** Whether the story can end here. */
  get mayEnd(): boolean {
    return this.#branches.has(end);
  }

  drops(seen: Seen): boolean {
    return [...this.#branches].some((branch) => this.#blockOf(branch).drops(seen));
  }

  /**
   * Advances by an event. Returns the expectations that matched it; undefined if none did, in which case nothing
   * changes.
   */
  take(seen: Seen): readonly Expectation[] | undefined {
    const taken = [...this.#branches].filter(({ part }) => part?.kind === 'expect' && part.fits(seen)) as (Branch &
      Place)[];
    if (taken.length > 0) {
      this.#branches = this.#waysFrom(taken.map(({ rest }) => rest));
      return taken.map(({ part }) => part as Expectation);
    }

    const patient = [...this.#branches].filter((branch) => this.#blockOf(branch).allows(seen));
    if (patient.length === 0) return undefined;

    this.#branches = new Set(patient);
    return [];
  }

  /** Chooses the continuation with this action, and advances past it. */
  done(act: Act): void {
    const branch = [...this.#branches].find(({ part }) => part === act) as Branch & Place;
    this.#branches = this.#waysFrom([branch.rest]);
  }

  /** Drops the alternatives whose next event is overdue after `waitedMs`. */
  impatient(waitedMs: number): void {
    this.#branches = new Set(
      [...this.#branches].filter(({ part }) => part === undefined || part.sequence.patienceMs >= waitedMs),
    );
  }

  #blockOf({ part }: Branch): Sequence {
    return part?.sequence ?? this.#story;
  }

  #waysFrom(places: readonly (Place | End)[]): ReadonlySet<Branch> {
    const branches = new Set<Branch>();
    for (const place of places) this.#open(place, branches);
    assert(
      branches.size <= waysMax,
      () => `the story allows ${branches.size} alternatives at once: make it more specific`,
    );
    return branches;
  }

  #open(place: Place | End, branches: Set<Branch>): void {
    const { part } = place;
    if (part === undefined) {
      branches.add(place);
      return;
    }
    const { rest } = place;
    switch (part.kind) {
      case 'expect':
      case 'act':
        branches.add(place as Branch);
        return;
      case 'block':
        this.#open(
          part.parts.reduceRight<Place | End>((later, one) => this.#place(one, later), rest),
          branches,
        );
        return;
      case 'either':
        for (const branch of part.branches) this.#open(this.#place(branch, rest), branches);
        return;
      case 'unordered':
        if (part.left === 0) this.#open(rest, branches);
        for (const [i, one] of part.all.entries()) {
          if ((part.left & (1 << i)) !== 0) this.#open(this.#place(one, this.#place(without(part, i), rest)), branches);
        }
        return;
      case 'repeat':
        if (part.max > 0) this.#open(this.#place(part.body, this.#place(roundOf(part), rest)), branches);
        if (part.min === 0) this.#open(rest, branches);
        return;
    }
  }

  /** Returns the same position for the same parts, so that alternatives which meet again count as one. */
  #place(part: Part, rest: Place | End): Place {
    let known = this.#places.get(part);
    if (known === undefined) {
      known = new Map();
      this.#places.set(part, known);
    }

    let place = known.get(rest);
    if (place === undefined) {
      place = { part, rest };
      known.set(rest, place);
    }

    return place;
  }
}
