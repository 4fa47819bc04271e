import {
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { attempt, type Bytes } from '../../../../foundation/base/index.ts';
import { syncPath } from '../../../../foundation/disk/index.ts';
import { replacedName } from '../../data/index.ts';
import { makePassage, privateDirectoryMode } from '../../machine/index.ts';
import { incidentsMax, retiredBytesMax, retiredRepairsMax, retiredRoomBytesMin, retiredTermsMax } from '../limits.ts';
import { statBlockBytes } from './directFile.ts';

const retiredName = 'overwritten';
const reportName = 'report';
const termName = 'term';

/** The entry with the extents that one repair has overwritten. */
interface Retired {
  readonly place: string;
  readonly bytes: number;
  readonly term: string | undefined;
}

/** The entries of one copy among the replaced files, where they expire. Each call throws if the disk fails. */
export class ReplacedBlocks {
  readonly #parent: string;
  readonly #suffix: string;

  /** `base`: that of the copy's `StoreFolder`. */
  constructor(base: string) {
    this.#parent = join(dirname(base), replacedName);
    this.#suffix = `.${basename(base)}`;
  }

  /** The first line of the last report of damage, with its place. */
  get lastIncident(): string | undefined {
    const [place] = this.#placesWith(reportName);
    const report = place && attempt(() => readFileSync(join(place, reportName), 'utf8'));

    return report ? `${report.split('\n')[0]} (see ${place})` : undefined;
  }

  /** Returns the folder with the report; undefined if there are too many. */
  addIncident(summary: string, details: string): string | undefined {
    if (this.#placesWith(reportName).length >= incidentsMax) return undefined;

    const place = this.#newFolder();
    writeFileSync(join(place, reportName), `${summary}\n\n${details}\n`, { flush: true });

    return place;
  }

  /** VOL-15: keeps the damaged bytes of a lost sector beside the last report, at their offset in the file `sectors`. */
  keepSector(offset: number, bytes: Bytes): void {
    const [place] = this.#placesWith(reportName);
    if (place === undefined) return;

    const file = openSync(join(place, 'sectors'), constants.O_WRONLY | constants.O_CREAT);
    try {
      writeSync(file, bytes, 0, bytes.length, offset);
    } finally {
      closeSync(file);
    }
  }

  /** Makes a folder an entry, and returns its new path. */
  setAside(folder: string): string {
    const place = this.#newPlace();
    renameSync(folder, place);

    return place;
  }

  /** VOL-15: keeps the saved extents of a repair. Returns the entries that it has removed because of the limits. */
  async retire(saved: string, term: number, freeBytes: number): Promise<readonly string[]> {
    const newest = this.#newFolder();
    renameSync(saved, join(newest, retiredName));
    // A full disk must not stop the repair.
    attempt(() => writeFileSync(join(newest, termName), String(term)));
    for (const path of [newest, this.#parent]) await syncPath(path);

    const all = this.#placesWith(retiredName).map(retiredAt);
    const filled = all.filter(({ bytes }) => bytes > 0);
    const empty = all.filter(({ bytes }) => bytes === 0);
    const surplus = surplusOf(filled, freeBytes);
    for (const { place } of [...empty, ...surplus]) await rm(place, { recursive: true, force: true });

    return surplus.map(({ place }) => place);
  }

  /** Returns the newest first. */
  #placesWith(name: string): readonly string[] {
    const entries = (attempt(() => readdirSync(this.#parent)) ?? []).filter((entry) => entry.endsWith(this.#suffix));
    const places = entries.map((entry) => join(this.#parent, entry)).filter((place) => existsSync(join(place, name)));

    return places.sort().reverse();
  }

  #newFolder(): string {
    const place = this.#newPlace();
    mkdirSync(place, { mode: privateDirectoryMode });

    return place;
  }

  #newPlace(): string {
    makePassage(this.#parent);

    for (let atMs = Date.now(); ; atMs++) {
      const place = join(this.#parent, `${atMs}${this.#suffix}`);
      if (!existsSync(place)) return place;
    }
  }
}

function retiredAt(place: string): Retired {
  const blocks = attempt(() => statSync(join(place, retiredName, 'extents')).blocks) ?? 0;

  return { place, bytes: blocks * statBlockBytes, term: attempt(() => readFileSync(join(place, termName), 'utf8')) };
}

/** `entries`: the newest first. The first repair of a term is the one that brings the damage of a new primary. */
function surplusOf(entries: readonly Retired[], freeBytes: number): readonly Retired[] {
  const firsts = entries.filter(({ term }, i) => term !== entries[i + 1]?.term).slice(0, retiredTermsMax);
  const isExempt = (entry: Retired): boolean =>
    (entry === entries[0] || firsts.includes(entry)) && freeBytes >= entry.bytes + retiredRoomBytesMin;

  const surplus: Retired[] = [];
  let keptBytes = 0;
  for (const [i, entry] of entries.filter((one) => !isExempt(one)).entries()) {
    if (i < retiredRepairsMax && keptBytes + entry.bytes <= retiredBytesMax) keptBytes += entry.bytes;
    else surplus.push(entry);
  }

  return surplus;
}
