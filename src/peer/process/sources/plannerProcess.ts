import { randomBytes } from 'node:crypto';
import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type PlannerJob, type PlannerResult, plannerJobFile, releaseBytesMax } from '../../../apps/hosting/index.ts';
import {
  buildFolder,
  makePassage,
  makePrivate,
  type Output,
  privateFileMode,
  remove,
} from '../../../apps/runner/index.ts';
import { attempt, shellWord } from '../../../foundation/base/index.ts';
import { type AppRuntime, buildName } from '../runtime/index.ts';
import { headsMsMax, planMsMax, plannerErrorLengthMax, plannerResultBytesMax } from './limits.ts';

export interface PlannerOutcome {
  readonly result: PlannerResult;
  readonly packed: Uint8Array;
}

export type RunPlanner = (job: PlannerJob, left: AbortSignal) => Promise<PlannerOutcome>;

const program = fileURLToPath(new URL('../../../../dist/program/planner.mjs', import.meta.url));
/** With `buildFolder` in it, a jail shows the folder at a path that says nothing about the peer. */
const programCopy = join(buildFolder, 'planner.mjs');

/** SOURCE-5: runs the planner in the isolation of a build. The peer reads only its output, and none of its files. */
export function plannerOf({ runner, folder }: Pick<AppRuntime, 'runner' | 'folder'>): RunPlanner {
  return async (job, left) => {
    if (runner === undefined) return failed('This peer runs no applications, so it cannot read a project.');

    const outer = join(folder, buildName + randomBytes(8).toString('hex'));
    const place = join(outer, 'planner');
    const limitMs = job.kind === 'heads' ? headsMsMax : planMsMax;
    const timeout = AbortSignal.timeout(limitMs);
    const output = new PlannerOutput();

    try {
      makePassage(folder);
      for (const path of [outer, place, join(place, buildFolder)]) makePrivate(path);
      await copyFile(program, join(place, programCopy));
      await writeFile(join(place, plannerJobFile), JSON.stringify(job), { mode: privateFileMode });

      const client = { print: async (piece: Output) => output.add(piece), left: AbortSignal.any([left, timeout]) };
      const code = await runner.plan(`exec ${shellWord(process.execPath)} ${programCopy}`, place, client);

      return timeout.aborted
        ? failed(`Reading the project took more than ${limitMs / 1_000} s.`)
        : output.outcomeOf(code);
    } catch (error) {
      return failed(`The project cannot be read: ${(error as Error).message}.`);
    } finally {
      void remove(outer);
    }
  };
}

class PlannerOutput {
  readonly #chunks: Buffer[] = [];
  #bytes = 0;
  #errors = '';

  add({ bytes, isError }: Output): void {
    const chunk = Buffer.from(bytes, 'base64');
    if (isError) {
      this.#errors = (this.#errors + chunk).slice(0, plannerErrorLengthMax);
      return;
    }

    this.#bytes += chunk.length;
    if (!this.#isTooLarge) this.#chunks.push(chunk);
  }

  outcomeOf(code: number): PlannerOutcome {
    if (this.#isTooLarge) return failed('The plan of the project is too large.', 'invalid');

    const all = Buffer.concat(this.#chunks);
    const end = all.indexOf('\n');
    const result = code === 0 ? attempt(() => JSON.parse(String(all.subarray(0, end))) as PlannerResult) : undefined;

    return result === undefined
      ? failed(`The project cannot be read: ${this.#errors.trim() || `the planner ended with exit code ${code}`}`)
      : { result, packed: all.subarray(end + 1) };
  }

  get #isTooLarge(): boolean {
    return this.#bytes > releaseBytesMax + plannerResultBytesMax;
  }
}

function failed(text: string, kind: 'unreachable' | 'invalid' = 'unreachable'): PlannerOutcome {
  return { result: { kind, text }, packed: new Uint8Array() };
}
